package io.ibid.runtime.diagnosis;

import static io.ibid.core.threshold.SyncThreshold.FINDINGS_PER_CAUSE;

import io.ibid.core.error.IbidException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The latest subscriptions that this peer has refused to register. An app may ignore such an error, and its only
 * symptom is then missing documents. Thread-safe.
 */
public final class RefusedSubscriptions {
    private final AtomicReference<List<Refusal>> refusals = new AtomicReference<>(List.of());

    private record Refusal(String query, String reason) {}

    /** Records a refusal, in place of the oldest one if there are too many. */
    public void refused(String text, IbidException error) {
        String message = String.valueOf(error.getMessage());
        int lineEnd = message.indexOf('\n');
        Refusal refusal = new Refusal(
                Sentences.shortened(text), Sentences.shortened(lineEnd < 0 ? message : message.substring(0, lineEnd)));
        refusals.updateAndGet(before -> {
            List<Refusal> after = new ArrayList<>(before);
            after.removeIf(earlier -> earlier.query().equals(refusal.query()));
            if (FINDINGS_PER_CAUSE.isReachedBy(after.size())) {
                after.removeFirst();
            }
            after.add(refusal);
            return after;
        });
    }

    /** Removes the refusals that an accepted query settles: those of the same query, also with further clauses. */
    public void accepted(String text) {
        String start = Sentences.shortened(text) + " ";
        refusals.updateAndGet(before -> before.stream()
                .filter(refusal -> !(refusal.query() + " ").startsWith(start))
                .toList());
    }

    List<Finding> findings() {
        return Objects.requireNonNull(refusals.get()).stream()
                .map(refusal -> new Finding(
                        Cause.SUBSCRIPTION_REFUSED,
                        "The subscription \"" + refusal.query() + "\" was refused, so it brings no documents: "
                                + refusal.reason() + "."))
                .toList();
    }
}
