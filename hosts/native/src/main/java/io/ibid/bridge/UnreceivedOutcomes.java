package io.ibid.bridge;

import io.ibid.core.value.Value;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The statements of a queue's transactions that have failed or may still fail, while the client has not taken their
 * responses. The queue's lock guards it.
 */
final class UnreceivedOutcomes {
    /** A client takes its messages in order, so the newest failures are the last that it receives. */
    private static final int FAILURES_MAX = 256;

    private final Set<OpenCall> inFlight = new LinkedHashSet<>();
    private final Queue<OpenCall> failed = new ArrayDeque<>(FAILURES_MAX);

    void onSent(OpenCall statement) {
        inFlight.add(statement);
    }

    /** Ignores a call that is no statement of a transaction. */
    void onEnded(OpenCall call) {
        if (inFlight.remove(call) && call.error() != null) {
            failed.removeIf(OpenCall::isReceived);
            if (failed.size() == FAILURES_MAX) {
                failed.remove();
            }
            failed.add(call);
        }
    }

    /** Returns the statements whose outcome the client cannot know as it commits the transaction. */
    List<OpenCall> of(Value transaction) {
        return Stream.concat(failed.stream(), inFlight.stream())
                .filter(call -> call.transaction.equals(transaction) && !call.isReceived())
                .toList();
    }
}
