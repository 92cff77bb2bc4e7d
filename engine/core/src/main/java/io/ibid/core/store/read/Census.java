package io.ibid.core.store.read;

import io.ibid.core.query.data.Typing;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.Deviations;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The documents of one collection that have {@link Deviations} from a shape. An index and the stored count are right
 * about all other documents. A census is taken in steps: each one follows the change index up to its snapshot, and then
 * continues a scan of the collection. Immutable once {@link #step} has returned it.
 */
final class Census {
    private final String collection;
    private final Typing typing;
    private final boolean hideHusks;

    /** The state in which the census began. */
    private final Published.Position start;

    /** The state that the last step has read. */
    private Published.Position position;

    /** The last change that was examined; null if that was the last one of {@link #position}. */
    private @Nullable ChangeEntry lastChange;

    /** The stored key at which the scan continues; null after its end. */
    private byte @Nullable [] scanFrom;

    /** The ids that deviate at each place, as ordered keys. No set is empty, and earlier censuses may share it. */
    private final TreeMap<Path, TreeSet<byte[]>> listed = new TreeMap<>();

    /** The places with too many documents to list them. */
    private final TreeSet<Path> overflowed = new TreeSet<>();

    /** The places whose sets this census has copied, and so may change. */
    private final TreeSet<Path> copied = new TreeSet<>();

    /** The documents that the last step has read. */
    private int examined;

    Census(Published snapshot, String collection, Typing typing, boolean hideHusks) {
        this.collection = collection;
        this.typing = typing;
        this.hideHusks = hideHusks;
        start = snapshot.position();
        position = start;
        scanFrom = documents(snapshot);
    }

    private Census(Census earlier) {
        collection = earlier.collection;
        typing = earlier.typing;
        hideHusks = earlier.hideHusks;
        start = earlier.start;
        position = earlier.position;
        lastChange = earlier.lastChange;
        scanFrom = earlier.scanFrom;
        listed.putAll(earlier.listed);
        overflowed.addAll(earlier.overflowed);
    }

    long commit() {
        return position.commit();
    }

    /** Returns whether no document has deviated so far. */
    boolean isClean() {
        return listed.isEmpty() && overflowed.isEmpty();
    }

    /** Returns whether all documents of its {@link #commit} were examined. */
    boolean isComplete() {
        return lastChange == null && scanFrom == null;
    }

    boolean isCompleteAt(Published snapshot) {
        return commit() == snapshot.commitId() && isComplete();
    }

    /** Returns whether a new census might list the documents of a place that has overflowed in this one. */
    boolean mayBeImproved() {
        return !overflowed.isEmpty() && scanFrom == null && position.isAfter(start);
    }

    /** Returns the sets of ids that deviate at some places, or null if one of these has overflowed. */
    @Nullable
    List<SortedSet<byte[]>> at(Predicate<Path> places) {
        for (Path place : overflowed) {
            if (places.test(place)) {
                return null;
            }
        }
        List<SortedSet<byte[]>> sets = new ArrayList<>(0);
        listed.forEach((place, ids) -> {
            if (places.test(place)) {
                sets.add(ids);
            }
        });
        return sets;
    }

    /** Returns the census after reading some more documents, in a state that is not older than this census. */
    Census step(Published snapshot) {
        Census next = new Census(this);
        if (lastChange != null || commit() < snapshot.commitId()) {
            next.followChanges(snapshot);
        }
        next.position = snapshot.position();
        if (scanFrom != null && next.lastChange == null) {
            next.scan(snapshot, scanFrom);
        }
        return next;
    }

    private void followChanges(Published snapshot) {
        ChangeEntry after = lastChange;
        SortedSet<String> own = new TreeSet<>(List.of(collection));
        try (ChangeScan changes = after == null
                ? snapshot.changes(own, commit(), null)
                : snapshot.changes(own, after.commit(), after.key())) {
            for (ChangeEntry change = changes.next(); change != null; change = changes.next()) {
                list(change.key().id().orderedKey(), deviations(snapshot.record(change.key())));
                if (QueryThreshold.CENSUS_STEP_DOCUMENTS.isReachedBy(examined)) {
                    lastChange = change;
                    return;
                }
            }
        }
        lastChange = null;
        if (after != null || !snapshot.listsChangesAfter(position)) {
            dropPurged(snapshot);
        }
    }

    /** Drops the documents whose removal the change index no longer lists. */
    private void dropPurged(Published snapshot) {
        List<byte[]> ids = new ArrayList<>();
        listed.values().forEach(ids::addAll);
        for (byte[] id : ids) {
            if (snapshot.record(new DocumentKey(collection, DocumentId.readOrderedKey(new ByteReader(id)))) == null) {
                list(id, List.of());
            }
        }
    }

    private void scan(Published snapshot, byte[] from) {
        Image image = snapshot.image();
        byte[] prefix = documents(snapshot);
        try (Cursor cursor = image.snapshot().scan(from, Keys.after(prefix), false)) {
            while (cursor.next()) {
                if (QueryThreshold.CENSUS_STEP_DOCUMENTS.isReachedBy(examined)) {
                    scanFrom = cursor.key();
                    return;
                }
                Record record = image.record(cursor.key(), collection, prefix.length, cursor.sharedValue());
                List<Path> places = deviations(record);
                if (!overflowed.containsAll(places)) {
                    list(record.id().orderedKey(), places);
                }
            }
        }
        scanFrom = null;
    }

    private byte[] documents(Published snapshot) {
        return Keys.documents(snapshot.image().collection(collection));
    }

    private List<Path> deviations(@Nullable Record record) {
        examined++;
        return record == null || !record.isVisible(hideHusks) ? List.of() : Deviations.of(record, typing);
    }

    /** Lists a document at these places, and at no others. */
    private void list(byte[] id, List<Path> places) {
        for (Path place : new ArrayList<>(listed.keySet())) {
            if (!places.contains(place) && isListed(place, id)) {
                TreeSet<byte[]> ids = changeable(place);
                ids.remove(id);
                if (ids.isEmpty()) {
                    listed.remove(place);
                }
            }
        }
        for (Path place : places) {
            if (!overflowed.contains(place) && !isListed(place, id)) {
                TreeSet<byte[]> ids = changeable(place);
                ids.add(id);
                if (QueryThreshold.CENSUS_LISTED_DOCUMENTS.isExceededBy(ids.size())) {
                    listed.remove(place);
                    overflowed.add(place);
                }
            }
        }
    }

    private boolean isListed(Path place, byte[] id) {
        TreeSet<byte[]> ids = listed.get(place);
        return ids != null && ids.contains(id);
    }

    private TreeSet<byte[]> changeable(Path place) {
        TreeSet<byte[]> ids = listed.get(place);
        if (copied.add(place) || ids == null) {
            ids = ids == null ? new TreeSet<>(Arrays::compareUnsigned) : new TreeSet<>(ids);
            listed.put(place, ids);
        }
        return ids;
    }
}
