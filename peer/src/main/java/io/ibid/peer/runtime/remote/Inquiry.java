package io.ibid.peer.runtime.remote;

import static io.ibid.core.threshold.ServerThreshold.HTTP_REMOTE_RESPONSES_BYTES;

import io.ibid.core.env.PeerKey;
import io.ibid.core.remote.Question;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.remote.Reply;
import io.ibid.peer.runtime.thread.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** One question to several devices. Any thread but the loop's. */
public final class Inquiry implements AutoCloseable {
    private final Loop loop;
    private final List<PeerKey> asked;
    private final PeerAnswer[] answers;
    private final CountDownLatch open;
    /** Loop only. */
    private final List<Runnable> cancels = new ArrayList<>();
    /** Loop only. */
    private long bytesLeft;

    /** @param bytesMax of all answers together */
    Inquiry(Loop loop, RemoteQueries queries, List<PeerKey> asked, Question question, long timeoutMs, long bytesMax) {
        this.loop = loop;
        this.asked = asked;
        this.answers = new PeerAnswer[asked.size()];
        this.open = new CountDownLatch(asked.size());
        this.bytesLeft = bytesMax;
        loop.execute(() -> begin(queries, question, new RemoteQueries.Terms(timeoutMs, this::takesRoom)));
    }

    private void begin(RemoteQueries queries, Question question, RemoteQueries.Terms terms) {
        long beganNs = System.nanoTime();
        for (int i = 0; i < answers.length; i++) {
            int place = i;
            PeerKey peer = asked.get(i);
            cancels.add(queries.ask(peer, question, terms, reply -> answered(place, peer, reply, beganNs)));
        }
    }

    private boolean takesRoom(long bytes) {
        boolean fits = !HTTP_REMOTE_RESPONSES_BYTES.observe(bytes > bytesLeft);
        bytesLeft -= fits ? bytes : 0;
        return fits;
    }

    private void answered(int place, PeerKey peer, Reply reply, long beganNs) {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
        answers[place] = new PeerAnswer(peer.toString(), reply, elapsedMs);
        open.countDown();
    }

    /** Waits until everybody has answered or failed to; false when that took longer. */
    public boolean await(long timeoutMs) throws InterruptedException {
        return open.await(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /** One for each device that was asked, when {@link #await} was true. */
    public List<PeerAnswer> answers() {
        return List.of(answers);
    }

    /** Asks no more: devices that still work on it are told. */
    @Override
    public void close() {
        loop.execute(() -> cancels.forEach(Runnable::run));
    }
}
