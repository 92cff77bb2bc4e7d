package io.ibid.core.store.decision;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.LocalSeed;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Finds the INITIAL documents that a login inherits but may not deliver, such as those from before the device's first
 * login. Each becomes a {@link LocalSeed}.
 */
final class ForbiddenSeeds {
    private ForbiddenSeeds() {}

    /** @param after the last commit of the former user, whose work is not inherited */
    static List<DocumentKey> find(Published state, DeliveryStatus delivery, Permissions rights, long after) {
        List<DocumentKey> found = new ArrayList<>();
        if (rights.writesEverything() || delivery.answersForAllAuthors()) {
            return found;
        }
        OwnChanges own = new OwnChanges(state, delivery);
        for (String collection : state.collections()) {
            if (!DocumentKey.isOfUsers(collection) || delivery.isLocal(collection)) {
                continue;
            }
            long from = Math.max(after, delivery.settledUpTo(collection));
            try (ChangeScan scan = state.changes(new TreeSet<>(List.of(collection)), from, null)) {
                for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                    Record record = mayBeForbiddenWrite(entry, rights) ? state.record(entry.key()) : null;
                    if (record != null
                            && LocalSeed.isUnchangedSeed(record.vv())
                            && !ChangeValue.of(state.image(), record).isReceived()
                            && own.isUndelivered(record)) {
                        found.add(entry.key());
                    }
                }
            }
        }
        return found;
    }

    private static boolean mayBeForbiddenWrite(ChangeEntry entry, Permissions rights) {
        return !entry.evicted()
                && entry.origin() == null
                && !rights.mayWrite(entry.key().collection(), entry.key().id());
    }
}
