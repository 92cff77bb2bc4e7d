package io.ibid.core.sync.status;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.UndeliveredSource;
import io.ibid.core.store.decision.OwnChanges;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.HiddenCopies.Suspended;
import io.ibid.core.store.image.Absences;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.progress.Deliveries;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The undelivered changes and deletions: those in stored documents, and those in the retained copies of all holders. Any
 * thread.
 */
final class UndeliveredDocuments implements UndeliveredSource {
    private final Deliveries deliveries;

    UndeliveredDocuments(Deliveries deliveries) {
        this.deliveries = deliveries;
    }

    @Override
    public Object stamp(Published now) {
        return List.of(now.stamp(), deliveries.stamp());
    }

    @Override
    public List<Undelivered> list(Published now) {
        Listing listing = new Listing(now);
        OwnChanges own = new OwnChanges(now, deliveries);
        own.forEachUndelivered(record -> listing.add(listing.present, record, false));
        HiddenCopies retained = now.retained();
        for (int user : retained.users()) {
            retained.forEachCopy(user, copy -> {
                Record shown = user == listing.present ? now.record(copy.key()) : null;
                return (shown != null && own.isUndelivered(shown)) || listing.add(user, copy, true);
            });
        }
        return listing.rows();
    }

    /** Collects the rows. Work that needs attention precedes work that only waits. */
    private final class Listing {
        private final int present;
        private final SortedMap<Integer, String> userIds = new TreeMap<>();
        private final List<Undelivered> stuck = new ArrayList<>();
        private final List<Undelivered> waiting = new ArrayList<>();

        Listing(Published now) {
            present = LoginTable.presentNumber(now.image());
            LoginTable.users(now.image()).forEach(user -> userIds.put(user.number(), user.id()));
        }

        /** Returns true, so that the scan continues. */
        boolean add(int user, Record record, boolean isCopy) {
            boolean isCarried = user == HiddenKeys.CARRIED;
            String reason = user == present ? deliveries.refusal(record) : isCarried ? null : Undelivered.OTHER_USER;
            List<Undelivered> rows = reason == null ? waiting : stuck;
            return rows.add(new Undelivered(
                    record.isTombstone() ? Undelivered.Kind.DELETION : Undelivered.Kind.CHANGE,
                    record.key(),
                    null,
                    isCopy,
                    Objects.requireNonNullElse(reason, Undelivered.WAITING),
                    userIds.get(user),
                    record.sizeBytes(),
                    HybridClock.milliseconds(record.vv().maxHlc()),
                    isCarried));
        }

        List<Undelivered> rows() {
            List<Undelivered> rows = new ArrayList<>(stuck);
            rows.addAll(waiting);
            return rows;
        }
    }

    /**
     * An acknowledgement may have passed a suspended copy, so the present user's suspended copies hold back the synced
     * commit here.
     */
    @Override
    public long syncedUpTo(Published now, boolean isServer) {
        long[] least = {Long.MAX_VALUE};
        HiddenCopies retained = now.retained();
        retained.forEachSuspension(retained.presentUser(), copy -> {
            if (deliveries.endsAt(isServer, copy.key().collection())) {
                least[0] = Math.min(least[0], copy.suspension().after());
            }
            return true;
        });
        return least[0];
    }

    @Override
    public boolean holdsBack(Published now, long commit) {
        HiddenCopies retained = now.retained();
        return !retained.users().stream()
                .filter(user -> !Absences.of(now.image(), user).contains(commit))
                .allMatch(user -> retained.forEachSuspension(user, copy -> !holdsBack(copy, commit)));
    }

    private boolean holdsBack(Suspended copy, long commit) {
        return commit > copy.suspension().after()
                && commit <= copy.suspension().upTo()
                && deliveries.endsAt(true, copy.key().collection());
    }
}
