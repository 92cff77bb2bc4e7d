package io.ibid.core.remote;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What one neighbour asks this device, and the answers on their way. Loop only. */
final class Answering {

    private final RemoteQueries queries;
    private final Neighbour neighbour;
    private final Deque<RemoteMessage.Ask> queue = new ArrayDeque<>();
    private final SortedMap<Long, Runnable> answering = new TreeMap<>();
    private final Deque<Sending> sending = new ArrayDeque<>();

    /** An answer of ours that is on its way. */
    private static final class Sending {
        private final long number;
        private final byte[] body;
        private int sent;

        private Sending(long number, byte[] body) {
            this.number = number;
            this.body = body;
        }
    }

    Answering(RemoteQueries queries, Neighbour neighbour) {
        this.queries = queries;
        this.neighbour = neighbour;
    }

    void admit(RemoteMessage.Ask question) {
        if (!neighbour.isServer() || !neighbour.isDialled()) {
            refuse(question.number(), "this device accepts remote queries only from servers that it has dialled");
        } else if (queue.size() >= queries.waitingMax()) {
            refuse(question.number(), "too many remote queries are queued on this device (max_open_remote_query_requests); retry later");
        } else {
            queue.add(question);
            answerNext();
        }
    }

    private void refuse(long number, String why) {
        refuse(number, new Reply.Refused(ErrorCode.QUERY_UNSUPPORTED.text(), why));
    }

    private void answerNext() {
        while (!queue.isEmpty()
                && !ChannelThreshold.REMOTE_CONCURRENT_ANSWERS.isReachedBy(answering.size() + sending.size())) {
            RemoteMessage.Ask next = queue.remove();
            long number = next.number();
            // Put in before it begins, so that an answer within the call finds it.
            answering.put(number, () -> {});
            Runnable cancel = queries.respondent().begin(next.question(), reply -> answered(number, reply));
            answering.replace(number, cancel);
        }
    }

    private void answered(long number, Reply reply) {
        if (answering.remove(number) != null) {
            switch (reply) {
                case Reply.Answered(byte[] body) -> sending.add(new Sending(number, body));
                case Reply.Refused refused -> refuse(number, refused);
            }
            pump();
        }
    }

    void cancel(long number) {
        queue.removeIf(question -> question.number() == number);
        Runnable cancel = answering.remove(number);
        if (cancel != null) {
            cancel.run();
        }
        sending.removeIf(answer -> answer.number == number);
        answerNext();
    }

    private void refuse(long number, Reply.Refused reply) {
        neighbour.send(RemoteCodec.frame(new RemoteMessage.Refuse(number, reply)));
    }

    void pump() {
        while (!sending.isEmpty() && !ChannelThreshold.REMOTE_LINK_QUEUE_BYTES.isReachedBy(neighbour.queuedBytes())) {
            Sending answer = sending.getFirst();
            int end = answer.sent + ChannelThreshold.REMOTE_PART_BYTES.cap(answer.body.length - answer.sent);
            boolean isLast = end == answer.body.length;
            neighbour.send(RemoteCodec.frame(
                    new RemoteMessage.Part(answer.number, isLast, Arrays.copyOfRange(answer.body, answer.sent, end))));
            answer.sent = end;
            if (isLast) {
                sending.removeFirst();
            }
        }
        answerNext();
    }

    void close() {
        List.copyOf(answering.values()).forEach(Runnable::run);
        queue.clear();
        answering.clear();
        sending.clear();
    }
}
