package io.ibid.core.store.decision;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.image.RetainedDocuments;
import io.ibid.core.store.record.DocumentKey;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Drops retained copies that a remote peer has confirmed. A copy that a later eviction has replaced stays. */
public record ReleaseDecision(List<RetainedDocuments.Entry> confirmed, DeliveryStatus delivery) implements Decision {
    @Override
    public Proposal decide(Head head) {
        RetainedDocuments retained = new RetainedDocuments(head.image());
        SortedMap<DocumentKey, List<RetainedDocuments.Copy>> delivered = new TreeMap<>();
        for (RetainedDocuments.Entry entry : confirmed) {
            for (RetainedDocuments.Copy copy : retained.copies(entry.key())) {
                if (copy.entry().equals(entry)) {
                    delivered
                            .computeIfAbsent(entry.key(), first -> new ArrayList<>())
                            .add(copy);
                }
            }
        }
        List<Change.DocumentChange> releases = new ArrayList<>();
        Keeper keeper = new Keeper(head, delivery);
        delivered.forEach((key, copies) -> releases.add(new Change.Release(
                key,
                copies.stream().map(RetainedDocuments.Copy::user).toList(),
                true,
                keeper.ofReleased(key, copies))));
        return releases.isEmpty()
                ? Change.NOTHING
                : new Change.Local(
                        head.tick(),
                        releases,
                        List.of(),
                        head.effects(head.image().identity().epoch()));
    }
}
