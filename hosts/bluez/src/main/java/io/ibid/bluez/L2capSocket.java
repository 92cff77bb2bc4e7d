package io.ibid.bluez;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.IntSupplier;

/** An L2CAP socket for Bluetooth LE. Threads wait only in {@code poll}, from which {@link #close} wakes them. */
final class L2capSocket implements Connector.Socket {
    /** The result of a call that would have blocked. */
    private static final int AGAIN = -1;

    private static final int FOREVER = -1;
    private static final int BACKLOG = 4;
    private static final int CONNECT_MS = 8_000;
    private static final int INTERRUPT_CHECK_MS = 100;
    private static final int POLLFD_BYTES = 8;

    /** The kernel counts its own overhead too, so this holds a few packets. An edit cannot overtake them. */
    private static final int SEND_BUFFER_BYTES = 8_192;

    private final Libc libc;
    private final int socket;
    private final int closeEvent;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Calls hold the read lock, so that no call uses a descriptor that was closed and then given to another file. */
    private final ReadWriteLock descriptors = new ReentrantReadWriteLock();

    private L2capSocket(Libc libc, int socket) throws IOException {
        this.libc = libc;
        this.socket = socket;
        this.closeEvent = libc.eventfd(0, Libc.NONBLOCK_CLOEXEC);
        if (closeEvent < 0) {
            IOException failed = failure(libc, "eventfd", Libc.errno());
            libc.close(socket);
            throw failed;
        }
    }

    static L2capSocket bind(Address adapter) throws IOException {
        Libc libc = Libc.load();
        int socket = libc.socket(Libc.AF_BLUETOOTH, Libc.SOCK_SEQPACKET | Libc.NONBLOCK_CLOEXEC, 0);
        if (socket < 0) {
            throw failure(libc, "socket", Libc.errno());
        }
        return new L2capSocket(libc, socket)
                .setUp("bind", () -> libc.bind(socket, adapter.toSockaddr(0), Address.SOCKADDR_BYTES));
    }

    /** The kernel chooses the PSM. */
    static L2capSocket listen(Address adapter) throws IOException {
        L2capSocket bound = bind(adapter);
        return bound.setUp("listen", () -> bound.libc.listen(bound.socket, BACKLOG));
    }

    private L2capSocket setUp(String name, IntSupplier function) throws IOException {
        try {
            call(name, function);
            return this;
        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    L2capSocket accept() throws IOException {
        byte[] address = new byte[Address.SOCKADDR_BYTES];
        return new L2capSocket(
                libc,
                whenReadable(
                        "accept",
                        () -> libc.accept4(socket, address, new int[] {address.length}, Libc.NONBLOCK_CLOEXEC)));
    }

    @Override
    public void connect(Address device, int psm) throws IOException {
        call("connect", () -> libc.connect(socket, device.toSockaddr(psm), Address.SOCKADDR_BYTES));
        for (int waitedMs = 0; !poll(Libc.POLLOUT, INTERRUPT_CHECK_MS); waitedMs += INTERRUPT_CHECK_MS) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("opening the L2CAP channel was interrupted");
            }
            if (waitedMs >= CONNECT_MS) {
                throw new IOException("the device has not answered the request for an L2CAP channel");
            }
        }
        int errno = option(Libc.SOL_SOCKET, Libc.SO_ERROR).getInt();
        if (errno != 0) {
            throw failure(libc, "connect", errno);
        }
    }

    int psm() throws IOException {
        byte[] address = new byte[Address.SOCKADDR_BYTES];
        call("getsockname", () -> libc.getsockname(socket, address, new int[] {address.length}));
        return Address.psmOf(address);
    }

    String remoteAddress() throws IOException {
        byte[] address = new byte[Address.SOCKADDR_BYTES];
        call("getpeername", () -> libc.getpeername(socket, address, new int[] {address.length}));
        return Address.textOf(address);
    }

    int sendMtu() throws IOException {
        return option(Libc.SOL_BLUETOOTH, Libc.BT_SNDMTU).getChar();
    }

    int receiveMtu() throws IOException {
        return option(Libc.SOL_BLUETOOTH, Libc.BT_RCVMTU).getChar();
    }

    void shrinkSendBuffer() throws IOException {
        call(
                "setsockopt",
                () -> libc.setsockopt(
                        socket, Libc.SOL_SOCKET, Libc.SO_SNDBUF, new int[] {SEND_BUFFER_BYTES}, Integer.BYTES));
    }

    /** Waits for a packet and returns its size, or 0 at the end. */
    int receive(byte[] packet) throws IOException {
        return whenReadable("recv", () -> libc.recv(socket, packet, packet.length, 0));
    }

    /**
     * Waits for credit and for a half-empty buffer. Returns false, and has sent nothing, if the packet still does not
     * fit.
     */
    boolean send(byte[] packet) throws IOException {
        await(Libc.POLLOUT);
        return call("send", () -> libc.send(socket, packet, packet.length, Libc.MSG_NOSIGNAL)) != AGAIN;
    }

    private ByteBuffer option(int level, int name) throws IOException {
        byte[] value = new byte[Integer.BYTES];
        call("getsockopt", () -> libc.getsockopt(socket, level, name, value, new int[] {value.length}));
        return ByteBuffer.wrap(value).order(ByteOrder.nativeOrder());
    }

    private int whenReadable(String name, IntSupplier function) throws IOException {
        int result;
        do {
            await(Libc.POLLIN);
            result = call(name, function);
        } while (result == AGAIN);
        return result;
    }

    private void await(short event) throws IOException {
        boolean isReady;
        do {
            isReady = poll(event, FOREVER);
        } while (!isReady);
    }

    private boolean poll(short event, int timeoutMs) throws IOException {
        byte[] both = Libc.struct(2 * POLLFD_BYTES)
                .putInt(socket)
                .putShort(event)
                .position(POLLFD_BYTES)
                .putInt(closeEvent)
                .putShort(Libc.POLLIN)
                .array();
        return call("poll", () -> libc.poll(both, 2, timeoutMs)) > 0;
    }

    private int call(String name, IntSupplier function) throws IOException {
        descriptors.readLock().lock();
        try {
            if (isClosed.get()) {
                throw new IOException("the L2CAP channel is closed");
            }
            int result = function.getAsInt();
            if (result >= 0) {
                return result;
            }
            int errno = Libc.errno();
            if (errno == Libc.EAGAIN || errno == Libc.EINTR || errno == Libc.EINPROGRESS) {
                return AGAIN;
            }
            throw failure(libc, name, errno);
        } finally {
            descriptors.readLock().unlock();
        }
    }

    private static IOException failure(Libc libc, String name, int errno) {
        String message = "the L2CAP call " + name + " failed: " + libc.strerror(errno);
        return switch (errno) {
            case Libc.ECONNREFUSED -> new ConnectException(message);
            case Libc.ENOMEM, Libc.ENFILE, Libc.EMFILE -> new ShortageException(message);
            default -> new IOException(message);
        };
    }

    /** A lack of memory or of file descriptors, which may pass. */
    static final class ShortageException extends IOException {
        private static final long serialVersionUID = 1L;

        ShortageException(String message) {
            super(message);
        }
    }

    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        libc.eventfd_write(closeEvent, 1);
        descriptors.writeLock().lock();
        try {
            libc.close(socket);
            libc.close(closeEvent);
        } finally {
            descriptors.writeLock().unlock();
        }
    }
}
