package io.ibid.core.store.decision;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.CounterStarts;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.Redating;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Edited;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.MergeMarks;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordWriter;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites documents and retained copies that this store wrote while its clock was ahead, with times of the corrected
 * clock ({@link Redating}). The caller guarantees that no other store has the misdated events. Documents with future
 * events of other stores are left alone.
 *
 * <p>Used once; confined to the holder of the write lock.
 */
public final class RedatingDecision {
    private final Head head;
    private final Image image;
    private final HiddenCopies retained;
    private final RecordWriter writer;
    private final Predicate<Actor> isOwn;
    private final List<SidePut> marks = new ArrayList<>();

    private RedatingDecision(Head head) {
        this.head = head;
        this.image = head.image().withNames(head.image().names().overlay());
        this.retained = new HiddenCopies(image);
        this.writer = new RecordWriter(image.names());
        this.isOwn = image.identity().actors();
    }

    /**
     * Rewrites as many of the documents as one commit should hold, and removes the examined ones from the map.
     *
     * @param documents for each document, the greatest time that another store has of it; events up to that time stay
     *     as they are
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
            bytes += redate(next.getKey(), HybridClock.max(hlc, next.getValue()), hlc, writes);
        }
        return writes.isEmpty()
                ? Change.NOTHING
                : new Change.Local(
                        hlc, writes, marks, head.effects(image.identity().epoch()));
    }

    /**
     * Redates a document together with its retained copy, so their events keep their order. Returns the bytes that it
     * has read.
     */
    private long redate(DocumentKey key, long earliestHlc, long hlc, List<Change.DocumentChange> writes) {
        Record record = image.record(key);
        Record copy = retained.get(key);
        List<Record> versions = Stream.of(record, copy).filter(Objects::nonNull).toList();
        long bytes = versions.stream().mapToLong(Record::sizeBytes).sum();
        Stub stub = Pending.load(image, key).stub();
        VersionVector vv = versions.stream().map(Record::vv).reduce(VersionVector.EMPTY, VersionVector::join);
        long presentHlc = afterOtherStores(CounterStarts.withoutShared(vv), stub, earliestHlc);
        if (!HybridClock.isFarAhead(vv.maxHlc(), HybridClock.milliseconds(presentHlc))) {
            return bytes;
        }
        Redating redating = Redating.of(versions.stream().map(Record::document).toList(), presentHlc);
        // The old times count as evicted events, so the next write takes a new author. That write then survives even a
        // merge with a copy that has the old times.
        Stub left = stub.afterRemoval(vv, head.author(image.identity().epoch()), head.opening());
        Change.Evict evict = new Change.Evict(
                key, left, copy == null ? null : edited(key, null, redating.apply(copy.document()), hlc));
        if (record == null) {
            writes.add(evict);
        } else {
            if (!head.isServer() && ChangeValue.of(image, record).isOfUnit()) {
                marks.add(MergeMarks.put(image, key, head.commitId() + 1)); // no server has accepted the misdated merge
            }
            Document redated = redating.apply(record.document());
            writes.add(new Change.Write(
                    key, () -> redated.extract(Known.NOTHING), evict, left, edited(key, record, redated, hlc)));
        }
        return bytes;
    }

    private Edited edited(DocumentKey key, @Nullable Record before, Document after, long hlc) {
        return new Edited(key, image, before, writer.encode(after, Arrivals.PENDING, hlc));
    }

    /** Returns the greatest time of another store's event, or {@code earliestHlc} if that is greater. */
    private long afterOtherStores(VersionVector vv, Stub stub, long earliestHlc) {
        Author last = stub.lastAuthor(head.author(image.identity().epoch()));
        long greatest = earliestHlc;
        for (int i = 0; i < vv.size(); i++) {
            if (!last.owns(vv.actor(i)) && !isOwn.test(vv.actor(i))) {
                greatest = HybridClock.max(greatest, vv.hlc(i));
            }
        }
        return greatest;
    }
}
