package io.ibid.core.store.decision;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.Redating;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Edited;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordWriter;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Rewrites documents that this store wrote while its clock was ahead, with times of the corrected clock ({@link Redating}). The caller
 * vouches that no other store has the misdated events. Documents with future events of other stores are left alone.
 *
 * <p>One use; confined to the holder of the writer turn.
 */
public final class RedatingDecision {
    private final Head head;
    private final Image image;
    private final RecordWriter writer;
    private final SortedMap<Actor, Boolean> isEpochActor = new TreeMap<>();

    private RedatingDecision(Head head) {
        this.head = head;
        this.image = head.image().withNames(head.image().names().overlay());
        this.writer = new RecordWriter(image.names(), image.ablation());
    }

    /**
     * Rewrites as many of the documents as one commit should hold, and removes those that it has looked at from the map.
     *
     * @param documents each with the greatest time that another store has of it; events up to that time stay as they are
     */
    public static Change decide(Head head, SortedMap<DocumentKey, Long> documents) {
        return new RedatingDecision(head).decide(documents);
    }

    private Change decide(SortedMap<DocumentKey, Long> documents) {
        long hlc = head.tick();
        List<Change.DocumentChange> writes = new ArrayList<>();
        long bytes = 0;
        while (!documents.isEmpty() && !StoreThreshold.REDATING_COMMIT_BYTES.isReachedBy(bytes)) {
            Map.Entry<DocumentKey, Long> next = documents.pollFirstEntry();
            Record record = image.record(next.getKey());
            if (record != null) {
                bytes += record.sizeBytes();
                redate(record, HybridClock.max(hlc, next.getValue()), hlc, writes);
            }
        }
        return writes.isEmpty()
                ? Change.NOTHING
                : new Change.Local(
                        hlc, writes, List.of(), head.effects(image.identity().epoch()));
    }

    private void redate(Record record, long earliestHlc, long hlc, List<Change.DocumentChange> writes) {
        DocumentKey key = record.key();
        Stub stub = Pending.load(image, key).stub();
        VersionVector vv = record.vv();
        long presentHlc = earliestHlc;
        for (int i = 0; i < vv.size(); i++) {
            if (Long.compareUnsigned(vv.hlc(i), presentHlc) > 0 && !isOwn(vv.actor(i), stub)) {
                presentHlc = vv.hlc(i);
            }
        }
        if (!HybridClock.isFarAhead(vv.maxHlc(), HybridClock.milliseconds(presentHlc))) {
            return;
        }
        Document redated = Redating.apply(record.document(), presentHlc);
        Encoded encoded = writer.encode(redated, Arrivals.PENDING, hlc);
        // The old times count as forgotten events, so the next write takes a new actor. It then survives even a copy
        // with the old times.
        Stub left = stub.afterForgetting(vv, head.actor(image.identity().epoch()));
        writes.add(new Change.Write(
                key,
                () -> redated.extract(Known.NOTHING),
                new Change.Evict(key, left),
                left,
                new Edited(key, image, record, encoded)));
    }

    private boolean isOwn(Actor actor, Stub stub) {
        return (stub.lineage() != null && stub.lineage().actor().equals(actor))
                || isEpochActor.computeIfAbsent(actor, this::isOfSomeEpoch);
    }

    private boolean isOfSomeEpoch(Actor actor) {
        for (long epoch = image.identity().epoch(); epoch >= 0; epoch--) {
            if (head.actor(epoch).equals(actor)) {
                return true;
            }
        }
        return false;
    }
}
