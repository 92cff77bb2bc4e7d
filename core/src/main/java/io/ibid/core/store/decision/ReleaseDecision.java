package io.ibid.core.store.decision;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.image.RetainedDocuments;
import io.ibid.core.store.record.Record;
import java.util.ArrayList;
import java.util.List;

/**
 * Drops retained copies that a remote peer has confirmed. A copy that a later eviction has replaced stays.
 *
 * @param confirmed each document at most once
 */
public record ReleaseDecision(List<RetainedDocuments.Entry> confirmed) implements Decision {
    @Override
    public Proposal decide(Head head) {
        RetainedDocuments retained = new RetainedDocuments(head.image());
        List<Change.DocumentChange> releases = new ArrayList<>();
        for (RetainedDocuments.Entry entry : confirmed) {
            Record copy = retained.get(entry.key());
            if (copy != null && copy.commit() == entry.commit()) {
                releases.add(new Change.Release(entry.key()));
            }
        }
        return releases.isEmpty()
                ? Change.NOTHING
                : new Change.Local(
                        head.tick(),
                        releases,
                        List.of(),
                        head.effects(head.image().identity().epoch()));
    }
}
