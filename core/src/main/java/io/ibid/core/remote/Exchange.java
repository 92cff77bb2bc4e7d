package io.ibid.core.remote;

import io.ibid.core.env.Channel;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The questions of both sides on one link. Loop only. */
public final class Exchange implements Channel {

    private final RemoteQueries queries;
    private final Neighbour neighbour;
    private Map<Long, Waiting> waiting = Collections.emptyMap();
    /** Most neighbours never ask. */
    private @Nullable Answering answering;

    private long asked;

    /** A question of ours whose answer has not come, or not whole. */
    private record Waiting(RemoteQueries.Terms terms, ByteWriter body, Timers.Timer timer, Consumer<Reply> done) {}

    Exchange(RemoteQueries queries, Neighbour neighbour) {
        this.queries = queries;
        this.neighbour = neighbour;
    }

    Neighbour neighbour() {
        return neighbour;
    }

    /** A frame has come. Throws {@link io.ibid.core.value.MalformedException} when it is none. */
    @Override
    public void received(byte[] frame) {
        switch (RemoteCodec.message(frame)) {
            case RemoteMessage.Ask question -> answering().admit(question);
            case RemoteMessage.Cancel(long number) -> answering().cancel(number);
            case RemoteMessage.Part part -> take(part);
            case RemoteMessage.Refuse(long number, Reply.Refused reply) -> end(number, reply);
        }
    }

    private Answering answering() {
        Answering now = answering;
        if (now == null) {
            now = new Answering(queries, neighbour);
            answering = now;
        }
        return now;
    }

    /** Everything queued on the link has left. */
    @Override
    public void drained() {
        if (answering != null) {
            answering.pump();
        }
    }

    /** The link is gone; last call. */
    @Override
    public void closed() {
        queries.left(this);
        if (answering != null) {
            answering.close();
        }
        Reply gone = refusal("the connection to the device was lost before it responded");
        List.copyOf(waiting.keySet()).forEach(number -> end(number, gone));
    }

    // ---- asking

    Runnable ask(Question question, RemoteQueries.Terms terms, Consumer<Reply> done) {
        long number = ++asked;
        byte[] frame = RemoteCodec.frame(new RemoteMessage.Ask(number, question));
        if (ChannelThreshold.REMOTE_REQUEST_BYTES.isExceededBy(frame.length)) {
            done.accept(new Reply.Refused(
                    ErrorCode.VALIDATION.text(),
                    "the statement and its arguments take more than " + ChannelThreshold.REMOTE_REQUEST_BYTES.value()
                            + " bytes"));
            return () -> {};
        }
        Timers.Timer timer = queries.timers().after(terms.timeoutMs(), () -> giveUp(number, terms));
        waiting = waiting.isEmpty() ? new TreeMap<>() : waiting;
        waiting.put(number, new Waiting(terms, new ByteWriter(), timer, done));
        neighbour.send(frame);
        return () -> {
            Waiting open = waiting.remove(number);
            if (open != null) {
                open.timer().cancel();
                neighbour.send(RemoteCodec.frame(new RemoteMessage.Cancel(number)));
            }
        };
    }

    private void giveUp(long number, RemoteQueries.Terms terms) {
        neighbour.send(RemoteCodec.frame(new RemoteMessage.Cancel(number)));
        end(number, refusal("the device did not respond within " + terms.timeoutMs() / 1_000 + " s"));
    }

    private void take(RemoteMessage.Part part) {
        Waiting question = waiting.get(part.number());
        if (question == null) {
            return; // cancelled while it was under way
        }
        if (!question.terms().room().test(part.bytes().length)) {
            neighbour.send(RemoteCodec.frame(new RemoteMessage.Cancel(part.number())));
            end(part.number(), refusal("the responses to this remote query take too much memory; LIMIT their rows"));
            return;
        }
        question.body().bytes(part.bytes());
        if (part.isLast()) {
            end(part.number(), new Reply.Answered(question.body().toByteArray()));
        }
    }

    private void end(long number, Reply reply) {
        Waiting question = waiting.remove(number);
        if (question != null) {
            question.timer().cancel();
            question.done().accept(reply);
        }
    }

    private static Reply.Refused refusal(String description) {
        return new Reply.Refused(ErrorCode.QUERY_EXECUTION.text(), description);
    }
}
