package io.ibid.core.store.read;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.CounterStarts;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.Absences;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.FormerIdentities;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.References;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values that the present user has written on this device, in stored documents and in retained copies. A copy
 * also holds the values of others, which the user may no longer read. Confined to one thread, while the snapshot is
 * open.
 */
public final class OwnValues {
    private final Image image;
    private final HiddenCopies retained;
    private final Value userId;
    private final Absences absences;
    private final Author epochAuthor;
    private final Predicate<Actor> actors;

    public OwnValues(Published state) {
        image = state.image();
        retained = state.retained();
        LoginTable.User user = LoginTable.present(image);
        userId = user == null ? Value.NULL : Value.of(user.id());
        absences = Absences.of(image, retained.presentUser());
        epochAuthor = image.identity().author();
        actors = FormerIdentities.actors(image);
    }

    /**
     * Adds the undelivered values and removals to a row of {@code system:undelivered}, if that row is about a document of
     * the present user.
     *
     * @param isUndelivered tests the change that a commit has made to a document
     */
    public Value.Struct addTo(Value.Struct row, BiPredicate<Record, Long> isUndelivered) {
        if (!row.get("user_id").equals(userId)
                || row.get(SystemTarget.CARRIED).equals(Value.TRUE)
                || row.get("attachment_id") instanceof Value.Text
                || !(row.get("collection") instanceof Value.Text(String collection))) {
            return row;
        }
        DocumentKey key = new DocumentKey(collection, DocumentId.of(row.get("document_id")));
        Map<Dot, Long> commits = new TreeMap<>();
        Document own = of(key, commits);
        // The store may have lost its former identity. An app that saved empty values would then give up the real ones.
        if (own.slots().isEmpty() && Metadata.inheritedUpTo(image.snapshot()) > 0) {
            return row;
        }
        Record stored = image.record(key);
        Record newest = stored == null ? retained.get(key) : stored;
        commits.values().removeIf(commit -> newest != null && !isUndelivered.test(newest, commit));
        Document undelivered = own.onlyEvents(commits::containsKey);
        Value.Struct withValues =
                row.with(SystemTarget.OWN_FIELDS, undelivered.reading().root().value());
        List<Value> removed = removedPaths(undelivered.slots());
        return removed.isEmpty() ? withValues : withValues.with(SystemTarget.OWN_REMOVALS, new Value.Array(removed));
    }

    /** Returns the paths at which the slots have a removal, and neither a value of another type nor one below or above. */
    private static List<Value> removedPaths(Slots slots) {
        Set<Path> removed = new TreeSet<>();
        Set<Path> written = new TreeSet<>();
        Set<Path> aboveWritten = new TreeSet<>();
        for (int i = 0; i < slots.size(); i++) {
            Path path = slots.key(i).path();
            if (!slots.slot(i).isLive()) {
                removed.add(path);
            } else if (slots.key(i).rank() != FieldType.MAP.rank() && written.add(path)) {
                aboveWritten.addAll(prefixes(path));
            }
        }
        return removed.stream()
                .filter(path -> !path.keys().isEmpty()
                        && !aboveWritten.contains(path)
                        && prefixes(path).stream().noneMatch(written::contains))
                .<Value>map(path -> new Value.Array(
                        path.keys().stream().<Value>map(Value::of).toList()))
                .toList();
    }

    /** Returns the path and those of the maps above it. */
    private static List<Path> prefixes(Path path) {
        List<String> keys = path.keys();
        return IntStream.rangeClosed(1, keys.size())
                .mapToObj(length -> new Path(keys.subList(0, length)))
                .toList();
    }

    /** Returns whether the user has written a token of the blob into the document. */
    public boolean hasToken(DocumentKey key, AttachmentId id) {
        return References.of(Record.of(key, of(key, new TreeMap<>()))).contains(id);
    }

    /** @param events receives the user's events, each with the first commit that is known to have it */
    private Document of(DocumentKey key, Map<Dot, Long> events) {
        Document joined = new Document();
        join(image.record(key), joined, events);
        join(retained.get(key), joined, events);
        retained.ofOtherUsers(key).forEach(copy -> removeEarlierEvents(copy.record(), events));
        return joined.onlyEvents(events::containsKey);
    }

    /** Removes the events that another user had written before a neighbour sent them back to the present one. */
    private void removeEarlierEvents(Record ofOtherUser, Map<Dot, Long> events) {
        Arrivals arrivals = ofOtherUser.document().arrivals();
        for (int i = 0; i < arrivals.size(); i++) {
            if (!isOfUser(arrivals.commit(i)) && arrivals.commit(i) < events.getOrDefault(arrivals.dot(i), 0L)) {
                events.remove(arrivals.dot(i));
            }
        }
    }

    /** Merges a version into the joined document, and collects its events that are the user's. */
    private void join(@Nullable Record version, Document joined, Map<Dot, Long> events) {
        if (version == null) {
            return;
        }
        Author author = Eviction.stubOf(
                        image.eviction(image.collection(version.key().collection()), version.id()))
                .lastAuthor(epochAuthor);
        Document document = version.document();
        Arrivals arrivals = document.arrivals();
        for (int i = 0; i < arrivals.size(); i++) {
            Dot event = arrivals.dot(i);
            Dot cause = CounterStarts.isShared(event) ? CounterStarts.insertOf(event, arrivals) : event;
            if (cause != null
                    && (author.owns(cause.actor()) || actors.test(cause.actor()))
                    && isOfUser(arrivals.commit(i))) {
                events.merge(event, arrivals.commit(i), Math::min);
            }
        }
        joined.mergeStored(document);
    }

    /** An absence begins with the commit that hides the user's work. Release 0.4.0 dated earlier events of a copy to it. */
    private boolean isOfUser(long commit) {
        return !absences.contains(commit) || (commit > 1 && !absences.contains(commit - 1));
    }
}
