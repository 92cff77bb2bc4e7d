package io.ibid.peer.transport.link;

import static io.ibid.core.threshold.TransportThreshold.LINK_FLUSH_MS;
import static io.ibid.core.threshold.TransportThreshold.LINK_LINGER_MS;
import static io.ibid.core.threshold.TransportThreshold.LINK_RECEIVE_QUEUE_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LINK_SEND_QUEUE_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LINK_WRITE_BATCH_BYTES;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Inflow;
import io.ibid.core.env.Link;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.Logs;
import io.ibid.core.env.LoopGuard;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.runtime.link.FrameCodec;
import io.ibid.runtime.link.FrameException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A connection as the core sees it. A reading thread receives frames, and a writing thread exists for as long as frames
 * are queued. The methods of {@link Link}, and all calls of the handler, run on the loop.
 *
 * <p>Threads are virtual where the platform has them, except for the reader of a dialled link. A process dials few
 * remote peers, and their changes should not wait for several threads to wake in turn. So a platform thread reads
 * there, which the system wakes directly and which may borrow the loop. The first accepted links have such a thread
 * too, which borrows the loop for small frames.
 *
 * <p>Both directions are bounded. If the core queues more than {@code LINK_SEND_QUEUE_BYTES}, the remote peer is not
 * reading, and the link is cut. If the frames that wait for the loop reach {@code LINK_RECEIVE_QUEUE_BYTES}, the
 * reading thread stops, and TCP then stops the remote peer.
 *
 * <p>The order of closing lets the last frame arrive, which is usually an ERROR: write the queued frames, end our
 * stream, read until the remote peer ends its own, and only then close. Closing a socket with unread bytes would reset
 * the connection and lose that frame.
 */
final class WireLink implements Link {
    private static final Logger log = Logs.of(WireLink.class);

    private static final Outgoing END = new Outgoing(new byte[0], false);

    /** A frame of this size is part of a transfer. Keepalives are smaller, so an idle link lets a phone sleep. */
    private static final int TRANSFER_FRAME_BYTES = 1_024;

    /** Only the loop's own thread decodes a frame of this size, because a borrower may hold the write lock. */
    private static final int BULK_FRAME_BYTES = 8 << 10;

    private final Wire wire;
    private final boolean dialler;
    private final String remoteAddress;
    private final Executor loop;
    private final Executor soon;
    private final FrameCodec codec = new FrameCodec();
    private final Consumer<WireLink> onEnd;
    private final Rejections rejections;

    private final Queue<Outgoing> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean writing = new AtomicBoolean();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final Semaphore undelivered = new Semaphore(LINK_RECEIVE_QUEUE_BYTES.intValue());
    private final CountDownLatch written = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile @Nullable Handler handler;
    private boolean closing;
    /** Ends the sync work of waiting for the next frame; null unless one is expected. Loop only. */
    private @Nullable Runnable endOfWait;

    private volatile @Nullable String reason;
    private volatile @Nullable Remote remote;
    /** Blocks the reader while reading is paused. */
    private volatile CountDownLatch readable = new CountDownLatch(0);

    /** @param metadata the identity service's metadata about the peer */
    record Remote(PeerKey key, Value.Struct metadata) {}

    @SuppressWarnings("ArrayRecordComponent")
    private record Outgoing(byte[] frame, boolean compressible) {}

    /**
     * @param soon like {@code loop}, but may run a task at once on the calling thread, which must be a platform thread
     */
    WireLink(
            Wire wire, boolean dialler, Executor loop, Executor soon, Rejections rejections, Consumer<WireLink> onEnd) {
        this.wire = wire;
        this.dialler = dialler;
        this.remoteAddress = wire.remoteAddress();
        this.loop = loop;
        this.soon = soon;
        this.rejections = rejections;
        this.onEnd = onEnd;
    }

    /** Starts reading and writing, and passes all further events to the handler. Call it once, on the loop. */
    @RetriedOnFullHeap
    void start(Handler receiver) {
        handler = receiver;
        String name = "ibid-read-" + remoteAddress;
        if (dialler) {
            Threads.start(name, this::read);
        } else {
            Platform.current().startReader(name, this::read);
        }
    }

    @Override
    public void onResponseExpected() {
        if (endOfWait == null && !closing) {
            endOfWait = Host.current().beginSyncWork();
        }
    }

    private void endWait() {
        if (endOfWait != null) {
            endOfWait.run();
            endOfWait = null;
        }
    }

    @Override
    public void send(byte[] frame, boolean compressible) {
        if (closing) {
            return;
        }
        if (LINK_SEND_QUEUE_BYTES.isExceededBy(queuedBytes.addAndGet(frame.length))) {
            cut("the send queue exceeds " + LINK_SEND_QUEUE_BYTES.value() + " bytes: the remote peer is not reading");
            return;
        }
        reportTransfer(frame);
        Outgoing next = new Outgoing(frame, compressible);
        if (profile() == LinkProfile.BLUETOOTH_LE) {
            // The writer starts after this task of the loop, whose frames then share a TLS record: each costs up to 38
            // bytes.
            queue.add(next);
            onLoop(this::startWriter);
        } else {
            enqueue(next);
        }
    }

    private static void reportTransfer(byte[] frame) {
        if (frame.length >= TRANSFER_FRAME_BYTES) {
            Host.current().onSyncWork();
        }
    }

    /**
     * Queues a frame, and starts a writer if needed. An idle link has no writing thread, whose stack would be larger
     * than the rest of the link.
     */
    private void enqueue(Outgoing next) {
        queue.add(next);
        startWriter();
    }

    private void startWriter() {
        if (!queue.isEmpty() && writing.compareAndSet(false, true)) {
            startWritingThread();
        }
    }

    @RetriedOnFullHeap
    private void startWritingThread() {
        Platform.current().startIo(this::write);
    }

    @Override
    public long queuedBytes() {
        return queuedBytes.get();
    }

    @Override
    public void pauseReading() {
        readable = new CountDownLatch(1);
        if (reason != null) { // the link is ending, and the reading thread must be able to see that
            resumeReading();
        }
    }

    @Override
    public void resumeReading() {
        readable.countDown();
    }

    @Override
    public void close(String why) {
        if (closing) {
            return;
        }
        closing = true;
        if (reason == null) {
            reason = why;
        }
        resumeReading();
        startClosing();
    }

    @RetriedOnFullHeap
    private void startClosing() {
        enqueue(END);
        Platform.current().startIo("ibid-close-" + remoteAddress, this::closeInOrder);
    }

    /** Loop. See {@link Handler#renewed}. */
    void renew(byte[] credential) {
        LoopGuard.assertOn(loop);
        if (handler == null) {
            close("the login was renewed");
        } else if (!closing) {
            handler.renewed(credential);
        }
    }

    /** Ends the connection now, without flushing. Any thread. */
    void cut(String why) {
        if (reason == null) {
            reason = why;
        }
        resumeReading();
        try {
            wire.close();
        } catch (IOException notClosed) {
            log.warn("{}: cannot close the connection: {}", remoteAddress, notClosed.getMessage());
        }
    }

    @Override
    public String transport() {
        return wire.transport();
    }

    @Override
    public LinkProfile profile() {
        return wire.profile();
    }

    @Override
    public byte[] credential() {
        return wire.credential();
    }

    @Override
    public void credentialRefused() {
        ShownLoginToken token = wire.token();
        if (token != null) {
            token.refused();
        }
    }

    @Override
    public boolean exchangesCredential() {
        return wire.token() != null;
    }

    @Override
    public boolean showsOwnLogin() {
        ShownLoginToken token = wire.token();
        return token != null && token.isOwnLogin();
    }

    @Override
    public void refreshCredential() {
        ShownLoginToken token = wire.token();
        if (token != null) {
            token.refresh();
        }
    }

    @Override
    public void credentialOutdated() {
        ShownLoginToken token = wire.token();
        if (token != null) {
            token.outdated();
        }
    }

    @Override
    public byte[] authenticate(byte[] peerKey, boolean claimsServer, byte[] credential) {
        Grant grant = wire.authenticate(peerKey, claimsServer, credential);
        remote = new Remote(PeerKey.of(peerKey), grant.metadata());
        return grant.encode();
    }

    /** Returns the remote peer, or null until it is authenticated. Any thread. */
    @Nullable
    Remote remote() {
        return remote;
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public boolean isDialler() {
        return dialler;
    }

    @Override
    public long sentBytes() {
        return sentBytes.get();
    }

    @Override
    public long receivedBytes() {
        return receivedBytes.get();
    }

    @Override
    public Inflow inflow() {
        return wire.inflow();
    }

    private void write() {
        try {
            do {
                if (!writeQueued()) {
                    if (!wire.isClosed()) {
                        wire.finish();
                    }
                    written.countDown(); // and no thread begins again
                    return;
                }
                writing.set(false);
            } while (!queue.isEmpty() && writing.compareAndSet(false, true));
        } catch (IOException | OutOfMemoryError failed) {
            cutAfter(failed);
            written.countDown();
        }
    }

    @RetriedOnFullHeap
    private void cutAfter(Throwable failed) {
        cut(NetworkErrors.describe(failed));
    }

    /** Writes all queued frames. Returns false if it has reached the end marker. */
    @SuppressWarnings("ReferenceEquality") // the end is one object
    private boolean writeQueued() throws IOException {
        List<byte[]> gathered = new ArrayList<>();
        for (Outgoing first = queue.poll(); first != null; first = queue.poll()) {
            if (first == END) {
                return false;
            }
            int length = 0;
            long taken = 0;
            for (Outgoing next = first;
                    next != null;
                    next = LINK_WRITE_BATCH_BYTES.isReachedBy(length) ? null : takeIfThere()) {
                byte[] frame = next.compressible() ? codec.compress(next.frame()) : next.frame();
                gathered.add(frame);
                length += frame.length;
                taken += next.frame().length;
            }
            sentBytes.addAndGet(wire.write(gathered));
            gathered.clear();
            if (queuedBytes.addAndGet(-taken) == 0 && awaitsDrain()) {
                onLoop(this::drained);
            }
        }
        return true;
    }

    @SuppressWarnings("ReferenceEquality") // the end is one object
    private @Nullable Outgoing takeIfThere() {
        return queue.peek() == END ? null : queue.poll();
    }

    /**
     * Returns whether to report a drained queue. A session sends its HELLO before it becomes the handler, so a missing
     * handler counts as waiting.
     */
    private boolean awaitsDrain() {
        Handler current = handler;
        return current == null || current.awaitsDrain();
    }

    private void drained() {
        if (handler != null && !closing) {
            handler.drained();
        }
    }

    private void read() {
        String end = NetworkErrors.CLOSED_BY_REMOTE;
        try {
            for (byte[] frame = wire.read(); frame != null; frame = wire.read()) {
                receivedBytes.addAndGet(wire.bytesOf(frame));
                deliver(codec.expand(frame));
                readable.await();
            }
        } catch (FrameException garbage) {
            end = String.valueOf(garbage.getMessage());
            warnOfInvalidFrame(end);
            onLoop(() -> {
                if (handler != null) {
                    handler.failing(garbage.failure());
                }
            });
        } catch (IOException | OutOfMemoryError failed) {
            end = NetworkErrors.describe(failed);
        } catch (InterruptedException stopped) {
            end = "the reading thread was interrupted";
        } finally {
            end(end);
        }
    }

    /** Warns of an invalid frame on an accepted link. The failures of a dialled link are reported by its dialer. */
    private void warnOfInvalidFrame(String cause) {
        String host = remoteAddress.substring(0, Math.max(0, remoteAddress.lastIndexOf(':')));
        if (!dialler && rejections.isNew(host, cause)) {
            log.warn("{}: {}; the connection is closed", remoteAddress, cause);
        }
    }

    private void deliver(byte[] frame) throws IOException, InterruptedException {
        reportTransfer(frame);
        int permits = Math.min(frame.length, LINK_RECEIVE_QUEUE_BYTES.intValue());
        LINK_RECEIVE_QUEUE_BYTES.observe(undelivered.availablePermits() < permits);
        while (!undelivered.tryAcquire(permits, 1, TimeUnit.SECONDS)) {
            if (wire.isClosed()) { // a loop that has ended never takes the earlier frames
                throw new IOException("the link was closed while a frame waited for the loop");
            }
        }
        boolean mayBorrow = dialler
                ? frame.length < BULK_FRAME_BYTES
                : frame.length < TRANSFER_FRAME_BYTES && Threads.isPlainThread();
        run(mayBorrow ? soon : loop, () -> {
            undelivered.release(permits);
            endWait();
            if (handler != null && !closing) {
                handler.received(frame);
            }
        });
    }

    /**
     * Waits a bounded time for the orderly close, and then cuts the link, so that a remote peer that does not read
     * cannot keep it open.
     */
    private void closeInOrder() {
        try {
            if (await(written, LINK_FLUSH_MS)) {
                await(ended, LINK_LINGER_MS);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            cut("closed");
        }
    }

    private boolean await(CountDownLatch latch, Threshold timeoutMs) throws InterruptedException {
        return !timeoutMs.observe(
                !latch.await(timeoutMs.value() * profile().keepalivePercent() / 100, TimeUnit.MILLISECONDS));
    }

    @RetriedOnFullHeap
    private void end(String why) {
        ended.countDown();
        cut(why);
        enqueue(END);
        onEnd.accept(this);
        String cause = reason == null ? "closed" : reason;
        onLoop(() -> {
            closing = true;
            endWait();
            if (handler != null) {
                handler.closed(cause);
                handler = null;
            }
        });
    }

    private void onLoop(Runnable task) {
        run(loop, task);
    }

    private void run(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException loopHasStopped) {
            cut("the database is closed");
        }
    }
}
