package io.ibid.bluez;

import com.sun.jna.Library;
import com.sun.jna.Native;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The socket calls of the C library, which Java lacks for Bluetooth. The constants are those of x86, Arm and RISC-V. A
 * {@code size_t} is an {@code int}, which JNA widens to a register. The native image replaces {@link #load} and
 * {@link #errno}, and so needs no JNA.
 */
interface Libc extends Library {
    int AF_BLUETOOTH = 31;
    int SOCK_SEQPACKET = 5;
    int NONBLOCK_CLOEXEC = 0x800 | 0x80000;
    int MSG_NOSIGNAL = 0x4000;
    int SOL_SOCKET = 1;
    int SO_ERROR = 4;
    int SO_SNDBUF = 7;
    int SOL_BLUETOOTH = 274;
    int BT_SNDMTU = 12;
    int BT_RCVMTU = 13;
    int EINTR = 4;
    int EAGAIN = 11;
    int ENOMEM = 12;
    int ENFILE = 23;
    int EMFILE = 24;
    int ECONNREFUSED = 111;
    int EINPROGRESS = 115;
    short POLLIN = 1;
    short POLLOUT = 4;

    static Libc load() throws IOException {
        try {
            return Native.load("c", Libc.class);
        } catch (LinkageError missing) {
            throw new IOException("JNA cannot load its native library: " + missing.getMessage(), missing);
        }
    }

    /** Returns the error of this thread's last call that failed. */
    static int errno() {
        return Native.getLastError();
    }

    static ByteBuffer struct(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    }

    int socket(int family, int type, int protocol);

    int bind(int socket, byte[] address, int length);

    int listen(int socket, int backlog);

    int accept4(int socket, byte[] address, int[] length, int flags);

    int connect(int socket, byte[] address, int length);

    int getsockname(int socket, byte[] address, int[] length);

    int getpeername(int socket, byte[] address, int[] length);

    int getsockopt(int socket, int level, int name, byte[] value, int[] length);

    int setsockopt(int socket, int level, int name, int[] value, int length);

    int recv(int socket, byte[] bytes, int length, int flags);

    int send(int socket, byte[] bytes, int length, int flags);

    int poll(byte[] descriptors, int count, int timeoutMs);

    int eventfd(int value, int flags);

    int eventfd_write(int descriptor, long value);

    int close(int descriptor);

    String strerror(int errno);
}
