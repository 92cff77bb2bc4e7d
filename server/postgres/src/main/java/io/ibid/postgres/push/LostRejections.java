package io.ibid.postgres.push;

import io.ibid.core.crdt.Dot;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.Positions;
import io.ibid.postgres.session.PushLedger;
import io.ibid.postgres.session.RejectionMarks;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.table.Column;
import io.ibid.server.feed.Connector;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes the rejections of events with duplicates exact. A write whose rejection a restore has lost returns as a duplicate,
 * and is listed again. A duplicate that PostgreSQL has applied is never listed. Used for one SQL transaction.
 */
final class LostRejections {
    /** A field or the root, and the dot under which PostgreSQL has last had it from one actor. */
    private record Duplicate(Path field, Dot dot) {}

    private final ConnectorSession session;
    private final ConnectorCheckpoint from;
    private final SortedMap<Long, Positions.Unapplied> found = new TreeMap<>();

    /** By sequence number, the {@link Refusal#part} that is left of each update with duplicates. */
    private final Map<Long, Value.Struct> newParts = new HashMap<>();

    LostRejections(ConnectorSession session, ConnectorCheckpoint from) {
        this.session = session;
        this.from = from;
    }

    /**
     * Looks among changes that still have their duplicates, and returns the refusals of those that were rejected as a whole.
     *
     * @param pushed see {@link PushLedger#findPushed}
     */
    Map<PendingChange, Refusal> find(
            Connection sql, List<PendingChange> changes, Map<Long, List<PushLedger.@Nullable Entry>> pushed)
            throws SQLException {
        Map<PendingChange, Set<Duplicate>> suspects = new LinkedHashMap<>();
        Map<DocumentKey, List<FieldWrite>> wanted = new HashMap<>();
        for (PendingChange change : changes) {
            Set<Duplicate> duplicates =
                    duplicatesOf(change.change(), pushed.getOrDefault(change.sequence(), List.of()));
            if (pushed.containsKey(change.sequence())) {
                noteNewPart(
                        change,
                        DuplicateWrites.remove(List.of(change), pushed)
                                .getFirst()
                                .change());
            }
            if (!duplicates.isEmpty()) {
                suspects.put(change, duplicates);
                List<FieldWrite> marks = wanted.computeIfAbsent(change.key(), any -> new ArrayList<>());
                duplicates.forEach(each -> marks.addAll(
                        List.of(RejectionMarks.rejectionOf(each.dot, each.field), RejectionMarks.retryOf(each.dot))));
            }
        }
        PushLedger.Entries marks = session.ledger().lookUp(sql, wanted);
        Map<PendingChange, Refusal> whole = new HashMap<>();
        for (Map.Entry<PendingChange, Set<Duplicate>> suspect : suspects.entrySet()) {
            PendingChange change = suspect.getKey();
            Refusal refusal = refusalOf(sql, change, suspect.getValue(), marks);
            if (refusal != null && refusal.part() == null) {
                whole.put(change, refusal);
                newParts.remove(change.sequence());
            } else if (refusal != null) {
                found.put(
                        change.sequence(),
                        new Positions.Unapplied(
                                change.key(), new Positions.Outcome(change.sequence(), refusal, false)));
            }
        }
        return whole;
    }

    private void noteNewPart(PendingChange whole, RowChange rest) {
        if (rest.event().equals(whole.change().event()) || rest.event().before() == null || whole.isDeletion()) {
            return;
        }
        Value.Struct part = Value.Struct.EMPTY;
        for (Column column : rest.writtenColumns()) {
            Long increment = rest.increment(column);
            part = part.with(rest.field(column), increment == null ? Value.NULL : Value.of((long) increment));
        }
        if (!part.isEmpty()) {
            newParts.put(whole.sequence(), part);
        }
    }

    static List<PendingChange> without(List<PendingChange> changes, Map<PendingChange, Refusal> refused) {
        Set<Long> sequences =
                refused.keySet().stream().map(PendingChange::sequence).collect(Collectors.toSet());
        return changes.stream()
                .filter(change -> !sequences.contains(change.sequence()))
                .toList();
    }

    /** Leaves out a field that the connector has written since, because the sender has then received the outcome. */
    private static Set<Duplicate> duplicatesOf(RowChange change, List<PushLedger.@Nullable Entry> entries) {
        Map<FieldWrite, Dot> pushedDots = new HashMap<>();
        Map<Path, Long> answeredHlcs = new HashMap<>();
        for (int i = 0; i < entries.size() && !change.isLoss(); i++) {
            FieldWrite write = change.event().writes().get(i);
            FieldWrite.Share share = write.share();
            PushLedger.Entry entry = entries.get(i);
            if (PushLedger.Entry.EVERYTHING.equals(entry)) {
                answeredHlcs.merge(write.path(), write.dot().hlc(), Math::max);
                if (change.table().hasSequenceKey() && (change.isInsert() || change.isCollision())) {
                    // The rejection of a colliding insert rewrites its fields, and leaves its root.
                    answeredHlcs.merge(Path.ROOT, write.dot().hlc(), Math::max);
                }
            } else if (entry != null && (entry.covers(write) || (share != null && entry.hlc() > share.knownHlc()))) {
                pushedDots.put(
                        write,
                        new Dot(
                                Math.min(entry.hlc(), write.dot().hlc()),
                                write.dot().actor()));
            }
        }
        if (pushedDots.isEmpty()) {
            return Set.of();
        }
        List<Path> fields = new ArrayList<>(List.of(Path.ROOT));
        fields.addAll(change.event().after() == null ? List.of() : RejectionMarks.changedFields(change));
        Set<Duplicate> duplicates = new LinkedHashSet<>();
        for (Path field : fields) {
            for (FieldWrite write : RejectionMarks.writesTo(change.event(), field)) {
                Dot dot = pushedDots.get(write);
                if (dot != null && dot.hlc() > answeredHlcs.getOrDefault(write.path(), 0L)) {
                    duplicates.add(new Duplicate(field, dot));
                }
            }
        }
        return duplicates;
    }

    private @Nullable Refusal refusalOf(
            Connection sql, PendingChange change, Set<Duplicate> duplicates, PushLedger.Entries marks)
            throws SQLException {
        DocumentKey key = change.key();
        Refusal refusal = null;
        Value.Struct part = Value.Struct.EMPTY;
        for (Duplicate duplicate : duplicates) {
            PushLedger.Entry mark = marks.of(key, RejectionMarks.rejectionOf(duplicate.dot, duplicate.field));
            if (mark == null || marks.of(key, RejectionMarks.retryOf(duplicate.dot)) != null) {
                continue;
            }
            Refusal former = session.positions().formerRefusal(sql, from.generation(), key, mark.epochHlc());
            if (former == null || hasListing(change, mark.epochHlc(), former)) {
                continue;
            }
            if (duplicate.field.depth() == 0
                    || (change.change().event().isHusk() && !newParts.containsKey(change.sequence()))) {
                return former;
            }
            part = with(part, duplicate.field.key(0), mark.total());
            refusal = former.ofPart(part);
        }
        return refusal;
    }

    /** Whether the backup or a device has supplied the former listing, or its dismissal. */
    private boolean hasListing(PendingChange change, long sequence, Refusal refusal) {
        DocumentId listing = RejectionListing.of(sequence, null, change.change().event(), refusal)
                .documentId();
        return session.feed().read(image -> image.record(new DocumentKey(Connector.REJECTIONS, listing)) != null);
    }

    /** Marks final refusals in the open transaction, for the case of a restore. Returns them as they must be listed. */
    Map<PendingChange, Refusal> mark(Connection sql, Map<PendingChange, Refusal> refusals) throws SQLException {
        List<PushLedger.Matched> marks = new ArrayList<>();
        Map<PendingChange, Refusal> listed = new LinkedHashMap<>();
        refusals.forEach((change, refusal) -> {
            Refusal exact = change.change().isCollision() ? refusal : withExactPart(change.sequence(), refusal);
            found.remove(change.sequence()); // an event has one outcome
            listed.put(change, exact);
            if (!change.change().isLoss()) {
                marks.add(RejectionMarks.ofRejection(
                        change, exact, session.scheduler().nowMs()));
            }
        });
        session.ledger().recordMatched(sql, marks);
        return listed;
    }

    /** Leaves out the applied duplicates, which a retry would apply again, and adds the rejected ones. */
    private Refusal withExactPart(long sequence, Refusal refusal) {
        Value.Struct part = refusal.part() == null ? newParts.get(sequence) : refusal.part();
        if (part == null) {
            return refusal;
        }
        Positions.Unapplied lost = found.get(sequence);
        Value.Struct former = lost == null
                ? Value.Struct.EMPTY
                : Objects.requireNonNull(lost.outcome().refusal().part());
        for (String field : ColumnValues.names(former)) {
            part = with(part, field, former.get(field) instanceof Value.Int(long increment) ? increment : 0);
        }
        return refusal.ofPart(part);
    }

    /** @param increment 0 if the field is assigned */
    private static Value.Struct with(Value.Struct part, String field, long increment) {
        return part.with(
                field,
                increment == 0 || part.get(field) instanceof Value.Null
                        ? Value.NULL
                        : ColumnValues.minus(part.get(field), -increment));
    }

    /** Records the partial rejections that were found, after the last {@link #mark}. A held event is examined again later. */
    void record(Connection sql, List<PendingChange> held) throws SQLException {
        held.forEach(change -> found.remove(change.sequence()));
        session.positions().record(sql, from, found.values());
    }
}
