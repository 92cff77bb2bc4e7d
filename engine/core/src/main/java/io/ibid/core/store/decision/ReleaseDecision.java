package io.ibid.core.store.decision;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.hidden.Custody;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.Keeper;
import io.ibid.core.store.record.DocumentKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Drops retained copies that a remote peer has confirmed. A copy that a later eviction has replaced stays.
 *
 * @param askedForOwnEvents the copies of which a server has confirmed only this store's events. One with later changes of
 *     other devices is carried from now on
 */
public record ReleaseDecision(
        List<HiddenCopies.Entry> confirmed, Set<HiddenCopies.Entry> askedForOwnEvents, DeliveryStatus delivery)
        implements Decision {
    @Override
    public Proposal decide(Head head) {
        HiddenCopies retained = new HiddenCopies(head.image());
        SortedMap<DocumentKey, List<HiddenCopies.Copy>> delivered = new TreeMap<>();
        for (HiddenCopies.Entry entry : confirmed) {
            for (HiddenCopies.Copy copy : retained.copies(entry.key())) {
                if (copy.entry().equals(entry)) {
                    delivered
                            .computeIfAbsent(entry.key(), first -> new ArrayList<>())
                            .add(copy);
                }
            }
        }
        List<Change.DocumentChange> releases = new ArrayList<>();
        Keeper keeper = new Keeper(head.image(), head.wallMs(), delivery);
        Custody custody = new Custody(head.image(), delivery);
        delivered.forEach((key, copies) -> releases.add(new Change.Release(
                key,
                copies.stream().map(HiddenCopies.Copy::user).toList(),
                /* isAlone= */ true,
                keeper.ofReleased(key, copies),
                copies.stream()
                        .anyMatch(
                                copy -> askedForOwnEvents.contains(copy.entry()) && custody.outlastsOwnEvents(copy)))));
        return releases.isEmpty()
                ? Change.NOTHING
                : new Change.Local(
                        head.tick(),
                        releases,
                        keeper.puts(),
                        head.effects(head.image().identity().epoch()));
    }
}
