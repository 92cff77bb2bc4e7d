package io.ibid.postgres.push;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.PendingChange.Dangling;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.reference.ForeignKey;
import io.ibid.postgres.reference.ReferenceCheck;
import io.ibid.postgres.reference.TenantReferences;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.UnappliedInsert;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.waiting.WaitGate;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the children of an insert that is rejected or waits from attaching to another row with its key. Only an attempt
 * shows which inserts those are. So each attempt is reviewed, and repeated if it has marked other changes than the review.
 * The review also marks the {@link TenantReferences}. Confined to the push of one session.
 */
final class Orphans {
    /** After this many repetitions no mark is taken back, so that a trigger which ties a parent to its child causes no loop. */
    private static final int FREE_REPETITIONS = 8;

    /**
     * The events of an attempt, by their sequence numbers. They may exceed the memory.
     *
     * @param changes returns null for an event that was not attempted
     * @param end the sequence number of the last event
     */
    record Attempt(
            LongFunction<@Nullable PendingChange> changes,
            LongFunction<ConnectorEvent> events,
            long end,
            Map<Long, Refusal> refusals) {}

    private final ConnectorSession session;
    private final Connection sql;

    /** By sequence number. All lie after {@link #confirmed}. */
    private Map<Long, Dangling> marks = Map.of();

    private long confirmed;
    private int repetitions;

    Orphans(ConnectorSession session, Connection sql) {
        this.session = session;
        this.sql = sql;
    }

    void begin(ConnectorCheckpoint from) {
        if (from.confirmed().sequence() != confirmed) {
            confirmed = from.confirmed().sequence();
            marks = Map.of();
            repetitions = 0;
        }
    }

    List<PendingChange> mark(List<PendingChange> changes) {
        return marks.isEmpty()
                ? changes
                : changes.stream()
                        .map(change -> change.with(marks.get(change.sequence())))
                        .toList();
    }

    /** Whether one of these events could attach to another row, if a later part of its commit has its parent. */
    boolean mayPrecedeParents(List<ConnectorEvent> events) throws SQLException {
        Set<String> collections =
                events.stream().map(event -> event.key().collection()).collect(Collectors.toSet());
        return ForeignKey.read(session, sql).stream().anyMatch(key -> {
            Table parent = session.tables().get(key.parent().collection());
            return collections.contains(key.collection()) && parent != null && key.isAmbiguousIn(parent);
        });
    }

    /**
     * Reviews the attempt of the open transaction, and returns whether it must be repeated with the new marks.
     */
    boolean review(Attempt attempt, WaitGate gate) throws SQLException, InterruptedException {
        boolean hasTenants = TenantReferences.arePossible(session.settings().tables());
        if (marks.isEmpty()
                && !hasTenants
                && attempt.refusals.isEmpty()
                && gate.heldEvents() == 0
                && !ReferenceCheck.mayHaveInserts(session.feed())) {
            return false;
        }
        ReferenceCheck check = ReferenceCheck.begin(session, sql);
        if (!check.hasKeys() && marks.isEmpty()) {
            return false;
        }
        List<Long> candidates = addInserts(check, attempt);
        Map<Long, Dangling> found =
                check.hasInserts() || hasTenants ? find(check, attempt, candidates) : new HashMap<>();
        if (repetitions >= FREE_REPETITIONS) {
            found.putAll(marks);
        }
        boolean differs =
                candidates.stream().anyMatch(sequence -> !Objects.equals(found.get(sequence), marks.get(sequence)));
        marks = found;
        repetitions += differs ? 1 : 0;
        return differs;
    }

    /** Tells the check each insert's outcome. Returns the attempted events that are not rejected for reasons of their own. */
    private List<Long> addInserts(ReferenceCheck check, Attempt attempt) {
        List<Long> candidates = new ArrayList<>();
        for (long sequence = confirmed + 1; sequence <= attempt.end; sequence++) {
            PendingChange change = attempt.changes.apply(sequence);
            ConnectorEvent event = change == null
                    ? attempt.events.apply(sequence)
                    : change.change().event();
            if (event.concurrentInsert() != null
                    && (change == null || change.change().isCollision())) {
                event = event.between(null, event.concurrentInsert());
            }
            Refusal refusal = marks.containsKey(sequence) ? null : attempt.refusals.get(sequence);
            boolean isRefused = refusal != null && (refusal.part() == null || refusal.mayPassLater());
            boolean isRejected = refusal != null && isRefused && !refusal.mayPassLater();
            if (UnappliedInsert.isInsert(event)) {
                if (change == null || isRefused) {
                    check.addUnapplied(sequence, event, !isRejected);
                } else {
                    check.addApplied(event);
                }
            }
            if (change != null && !isRejected && (change.change().concernsRow() || event.concurrentInsert() != null)) {
                candidates.add(sequence);
            }
        }
        return candidates;
    }

    /** Visits the children of each rejected child again, so that a chain of any length costs one repetition. */
    private Map<Long, Dangling> find(ReferenceCheck check, Attempt attempt, List<Long> candidates) throws SQLException {
        Map<Long, Dangling> found = new HashMap<>();
        Map<UUID, List<Long>> children = new HashMap<>();
        Set<Long> rejectedInserts = new HashSet<>();
        Deque<Long> due = new ArrayDeque<>(candidates);
        while (!due.isEmpty()) {
            long sequence = due.removeFirst();
            if (rejectedInserts.contains(sequence)) {
                continue;
            }
            RowChange change =
                    Objects.requireNonNull(attempt.changes.apply(sequence)).change();
            List<ReferenceCheck.Parent> parents = check.prepare(change)
                    ? session.feed().read(image -> check.parentsOf(image, change, any -> true))
                    : List.of();
            Dangling mark = markOf(change, parents);
            mark = mark == null ? check.findForeignTenant(change) : mark;
            if (mark != null) {
                found.put(sequence, mark);
            }
            if (mark != null && !mark.refusal().mayPassLater() && UnappliedInsert.isInsert(change.event())) {
                rejectedInserts.add(sequence);
                for (UUID key : check.addOrphan(sequence, change.event())) {
                    due.addAll(Objects.requireNonNullElse(children.remove(key), List.of()));
                }
            } else {
                check.referencesOf(change)
                        .forEach(reference -> children.computeIfAbsent(reference.hash(), any -> new ArrayList<>())
                                .add(sequence));
            }
        }
        return found;
    }

    /** The child of a waiting insert needs no mark while no row has the key, since PostgreSQL then lets it wait too. */
    private static @Nullable Dangling markOf(RowChange change, List<ReferenceCheck.Parent> parents) {
        List<ReferenceCheck.Parent> causes = parents.stream()
                .filter(parent -> parent.isFinal() || parent.mayBeTaken())
                .sorted(Comparator.comparing(parent -> !parent.isFinal()))
                .toList();
        if (causes.isEmpty()) {
            return null;
        }
        ReferenceCheck.Parent first = causes.getFirst();
        DocumentKey parent = first.insert().document();
        // The message leaves out the parent's id, which the reader of the child may not be allowed to know.
        String subject = "the write refers to a document of " + parent.collection() + " whose insert ";
        Refusal refusal = first.isFinal()
                ? new Refusal(Refusal.ORPHANED, first.key().name(), subject + "was rejected")
                : new Refusal("23503", first.key().name(), subject + "PostgreSQL has not accepted", true);
        boolean isWhole = change.isInsert()
                || causes.stream().anyMatch(cause -> cause.key().isInIdOf(change.table()));
        return new Dangling(
                refusal,
                isWhole
                        ? Set.of()
                        : causes.stream()
                                .flatMap(cause -> cause.key().columns().stream())
                                .collect(Collectors.toSet()));
    }
}
