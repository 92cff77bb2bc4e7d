package io.ibid.core.refusal;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.PurgeRecords;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;

/** Keeps a late edit from bringing values that the server has deleted or evicted into the refused list. Stateless. */
final class ErasedValues {
    private ErasedValues() {}

    /** Returns what the list may keep of a refused delta. */
    static Delta removeFrom(Delta delta, DocumentKey key, Published now) {
        Record stored = now.record(key);
        VersionVector here = stored == null ? VersionVector.EMPTY : stored.vv();
        Delta kept = withoutDeleted(delta, key, stored == null ? new Document() : stored.document(), now);
        EvictedVersion evicted = EvictedVersion.find(now.image(), key);
        if (evicted == null) {
            return kept;
        }
        if (PurgeRecords.hasValue(kept, dot -> evicted.version().covers(dot) && !here.covers(dot))) {
            // A delta that merely lacked the evicted values would delete them on devices, once it is accepted.
            return Delta.digest(delta.vv());
        }
        return stored != null
                ? kept
                : new Delta(
                        kept.vv(),
                        kept.reap(),
                        kept.epochs(),
                        kept.slots(),
                        kept.complete(),
                        kept.floor(),
                        /* hint= */ null);
    }

    /** Applies the deletions that the author has not seen, as accepting the delta would. */
    private static Delta withoutDeleted(Delta delta, DocumentKey key, Document stored, Published now) {
        int collection = now.image().collection(key.collection());
        Delta purged = collection == 0
                ? null
                : new PurgeRecords(now.image()).deletionUndoneBy(delta, collection, key.id(), stored.vv());
        if (purged != null) {
            stored.merge(purged, 1);
        } else if (!stored.isTombstone() && stored.reap().isAtMost(delta.vv())) {
            return delta;
        }
        if (!stored.applicable(delta)) {
            return Delta.digest(delta.vv());
        }
        stored.merge(delta, 1);
        return stored.extract(Known.NOTHING);
    }
}
