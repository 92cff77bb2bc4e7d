package io.ibid.core.store.decision;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.image.RetainedDocuments;
import io.ibid.core.store.record.DocumentKey;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Drops retained copies that a remote peer has confirmed. A copy that a later eviction has replaced stays.
 *
 */
public record ReleaseDecision(List<RetainedDocuments.Entry> confirmed) implements Decision {
    @Override
    public Proposal decide(Head head) {
        RetainedDocuments retained = new RetainedDocuments(head.image());
        SortedMap<DocumentKey, List<Integer>> users = new TreeMap<>();
        for (RetainedDocuments.Entry entry : confirmed) {
            for (RetainedDocuments.Copy copy : retained.copies(entry.key())) {
                if (copy.entry().equals(entry)) {
                    users.computeIfAbsent(entry.key(), first -> new ArrayList<>())
                            .add(copy.user());
                }
            }
        }
        List<Change.DocumentChange> releases = new ArrayList<>();
        users.forEach((key, numbers) -> releases.add(new Change.Release(key, numbers, true)));
        return releases.isEmpty()
                ? Change.NOTHING
                : new Change.Local(
                        head.tick(),
                        releases,
                        List.of(),
                        head.effects(head.image().identity().epoch()));
    }
}
