package io.ibid.peer.runtime.remote;

import io.ibid.core.env.PeerKey;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.remote.RemoteRequest;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.peer.runtime.thread.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** One remote query in flight to several devices. Any thread but the loop's. */
public final class RemoteQueryCall implements AutoCloseable {
    private final Loop loop;
    private final LongPredicate isTooLarge;
    private final List<PeerKey> devices;
    private final PeerResponse[] responses;
    private final CountDownLatch pending;
    /** Loop only. */
    private final List<Runnable> cancels = new ArrayList<>();
    /** Loop only. */
    private long reservedBytes;

    /** As {@link RemoteQueries#send}. */
    interface Sender {
        Runnable send(PeerKey to, RemoteRequest request, RemoteQueries.Limits limits, Consumer<RemoteResponse> done);
    }

    /** @param isTooLarge tests whether a number of bytes exceeds the limit for all responses together */
    RemoteQueryCall(
            Loop loop,
            Sender sender,
            List<PeerKey> devices,
            RemoteRequest request,
            long timeoutMs,
            LongPredicate isTooLarge) {
        this.loop = loop;
        this.devices = devices;
        this.responses = new PeerResponse[devices.size()];
        this.pending = new CountDownLatch(devices.size());
        this.isTooLarge = isTooLarge;
        loop.execute(() -> start(sender, request, new RemoteQueries.Limits(timeoutMs, this::reserveBytes)));
    }

    private void start(Sender sender, RemoteRequest request, RemoteQueries.Limits limits) {
        long startNs = System.nanoTime();
        for (int i = 0; i < responses.length; i++) {
            int index = i;
            PeerKey peer = devices.get(i);
            cancels.add(sender.send(peer, request, limits, response -> onResponse(index, peer, response, startNs)));
        }
    }

    private boolean reserveBytes(long bytes) {
        boolean fits = !isTooLarge.test(reservedBytes + bytes);
        reservedBytes += fits ? bytes : 0;
        return fits;
    }

    private void onResponse(int index, PeerKey peer, RemoteResponse response, long startNs) {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        responses[index] = new PeerResponse(peer.toString(), response, elapsedMs);
        pending.countDown();
    }

    /** Waits until every device has responded or failed, and returns false on a timeout. */
    public boolean await(long timeoutMs) throws InterruptedException {
        return pending.await(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /** Returns one response for each device, once {@link #await} has returned true. */
    public List<PeerResponse> responses() {
        return List.of(responses);
    }

    /** Cancels the request on the devices that have not responded yet. */
    @Override
    public void close() {
        loop.execute(() -> cancels.forEach(Runnable::run));
    }
}
