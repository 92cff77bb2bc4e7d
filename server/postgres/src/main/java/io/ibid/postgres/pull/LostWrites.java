package io.ibid.postgres.pull;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.session.PushLedger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the writes of a document that are neither in PostgreSQL, nor pending, nor listed already. Pure. */
final class LostWrites {

    private LostWrites() {}

    /**
     * Returns the lost writes. The two totals of each share differ by its lost increments.
     *
     * @param surviving the {@link SurvivingWrites} of the document
     * @param notes its {@link WriteNotes}
     * @param pending the writes of its unconfirmed events, in their order
     * @param ledger the entries of those surviving writes and notes that have one
     * @param expiredBeforeMs an older write without an entry counts as delivered
     */
    static List<FieldWrite> find(
            List<FieldWrite> surviving,
            List<FieldWrite> notes,
            List<FieldWrite> pending,
            Map<FieldWrite, PushLedger.Entry> ledger,
            long expiredBeforeMs) {
        Map<Actor, Long> pushedUpTo = new HashMap<>();
        ledger.forEach((write, entry) -> pushedUpTo.merge(write.dot().actor(), entry.hlc(), Math::max));
        Map<Actor, List<FieldWrite>> pendingByActor = pending.stream()
                .collect(Collectors.groupingBy(write -> write.dot().actor()));
        List<FieldWrite> lost = new ArrayList<>();
        for (FieldWrite write : Stream.concat(surviving.stream(), notes.stream().filter(note -> note.share() == null))
                .toList()) {
            Dot dot = write.dot();
            PushLedger.Entry entry = ledger.get(write);
            List<FieldWrite> ofActor = pendingByActor.getOrDefault(dot.actor(), List.of());
            FieldWrite found = null;
            if (write.share() != null) {
                found = lostPartOf(write, ofActor, entry, notes);
            } else if (dot.hlc() > pushedUpTo.getOrDefault(dot.actor(), -1L)
                    && ofActor.stream().noneMatch(other -> brings(other, dot.hlc()))) {
                found = write;
            }
            if (found != null
                    && (entry != null || HybridClock.milliseconds(found.dot().hlc()) >= expiredBeforeMs)) {
                lost.add(found);
            }
        }
        return lost;
    }

    /** Returns the merged assignments that have changed no value, except the markers of maps, and the fields that an upsert repeats. */
    static Stream<FieldWrite> withoutEffect(ConnectorEvent event) {
        Value.Struct before = event.before();
        Value.Struct after = event.after();
        if (event.origin() != ConnectorEvent.Origin.MERGE || before == null || after == null) {
            return Stream.empty();
        }
        Set<Dot> upserts = event.writes().stream()
                .filter(write -> write.path().depth() == 0)
                .map(FieldWrite::dot)
                .collect(Collectors.toSet());
        return event.writes().stream()
                .filter(write -> write.share() == null
                        && !upserts.contains(write.dot())
                        && !ColumnValues.isMap(write.path().valueIn(after))
                        && ColumnValues.areSame(
                                write.path().valueIn(before), write.path().valueIn(after)));
    }

    /** Whether the event of a pending write includes what its actor has written at a time. */
    private static boolean brings(FieldWrite pending, long hlc) {
        FieldWrite.CounterShare share = pending.share();
        return share == null
                ? hlc == pending.dot().hlc()
                : share.knownHlc() < hlc && hlc <= pending.dot().hlc();
    }

    /** Adds up the gaps that the ledger and the pending writes leave in a share, without the rejected increments. */
    private static @Nullable FieldWrite lostPartOf(
            FieldWrite write, List<FieldWrite> pending, PushLedger.@Nullable Entry entry, List<FieldWrite> notes) {
        FieldWrite.CounterShare whole = shareOf(write);
        long pushedHlc = entry == null ? 0 : entry.hlc();
        long sum = -ofSameShare(notes, write)
                .filter(note -> note.dot().hlc() > pushedHlc)
                .mapToLong(note -> shareOf(note).after())
                .sum();
        // An empty part at the end closes the last gap.
        FieldWrite end = new FieldWrite(
                write.path(),
                write.dot(),
                new FieldWrite.CounterShare(whole.epochHlc(), write.dot().hlc(), whole.after(), whole.after()));
        long hlc = pushedHlc;
        long total = entry != null && entry.epochHlc() == whole.epochHlc() ? entry.total() : 0;
        FieldWrite lost = null;
        for (FieldWrite next :
                Stream.concat(ofSameShare(pending, write), Stream.of(end)).toList()) {
            FieldWrite.CounterShare part = shareOf(next);
            if (part.knownHlc() > hlc && (part.before() != total || next.equals(end))) {
                sum += part.before() - total;
                lost = new FieldWrite(
                        write.path(),
                        new Dot(part.knownHlc(), write.dot().actor()),
                        new FieldWrite.CounterShare(whole.epochHlc(), pushedHlc, part.before() - sum, part.before()));
            }
            if (next.dot().hlc() > hlc) {
                hlc = next.dot().hlc();
                total = part.after();
            }
        }
        return lost;
    }

    private static Stream<FieldWrite> ofSameShare(List<FieldWrite> writes, FieldWrite share) {
        return writes.stream()
                .filter(write -> write.share() != null
                        && write.dot().actor().equals(share.dot().actor())
                        && write.path().equals(share.path())
                        && shareOf(write).epochHlc() == shareOf(share).epochHlc());
    }

    private static FieldWrite.CounterShare shareOf(FieldWrite write) {
        return Objects.requireNonNull(write.share());
    }
}
