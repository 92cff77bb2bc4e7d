package io.ibid.core.store.image;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.CounterStarts;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.UndoActors;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A write that a merge or a statement has brought, with its dot. A connector recognizes by the dot what PostgreSQL has
 * already, even if the store has lost that write meanwhile. Immutable.
 *
 * @param path the root stands for an insert or a deletion
 * @param share null unless the write is to a counter of integers
 */
public record FieldWrite(Path path, Dot dot, @Nullable CounterShare share) {

    /**
     * The sum of one actor's increments, before and after the merge.
     *
     * @param epochHlc the time of the counter's last RESTART, or 0
     * @param knownHlc the time of the actor's newest event that the document had before
     */
    public record CounterShare(long epochHlc, long knownHlc, long before, long after) {}

    /** Returns the writes that the new version of a document has, and the old one lacks. */
    public static List<FieldWrite> between(Document old, Document now) {
        List<FieldWrite> writes = new ArrayList<>();
        VersionVector removals = now.exists() ? VersionVector.EMPTY : now.reap();
        for (int i = 0; i < removals.size(); i++) {
            Dot dot = new Dot(removals.hlc(i), removals.actor(i));
            if (!old.vv().covers(dot)) {
                writes.add(new FieldWrite(Path.ROOT, dot, null));
            }
        }
        for (int i = 0; i < now.slots().size(); i++) {
            addWrites(writes, old, now.slots().key(i), now.slots().slot(i));
        }
        return writes;
    }

    private static void addWrites(List<FieldWrite> writes, Document old, SlotKey key, Slot slot) {
        long epochHlc = 0;
        for (int i = 0; i < slot.size(); i++) {
            epochHlc = Math.max(epochHlc, epochOf(slot.cell(i)));
        }
        for (int i = 0; i < slot.size(); i++) {
            Dot dot = slot.dot(i);
            Long total = totalOf(slot.cell(i), epochHlc);
            // A sibling that has lost changes nothing that readers see. A start is a part of its insert.
            if (old.vv().covers(dot)
                    || (total == null && i < slot.winner())
                    || CounterStarts.isStart(dot, slot.cell(i))) {
                continue;
            }
            CounterShare share = null;
            if (total != null) {
                long knownHlc = old.vv().get(dot.actor());
                long restoredHlc = restoredHlc(slot, dot);
                long before = totalOf(old.slots().get(key), dot.actor(), epochHlc, restoredHlc);
                share = new CounterShare(epochHlc, Math.max(knownHlc, restoredHlc), before, total);
            }
            writes.add(new FieldWrite(key.path(), dot, share));
        }
    }

    /** Returns the time of the writer's last share that an undo has restored, or 0. Its present share counts from there. */
    private static long restoredHlc(Slot slot, Dot share) {
        long hlc = 0;
        for (int i = 0; i < slot.size(); i++) {
            if (UndoActors.standsInFor(slot.dot(i).actor(), share.actor())
                    && slot.dot(i).hlc() < share.hlc()) {
                hlc = Math.max(hlc, slot.dot(i).hlc());
            }
        }
        return hlc;
    }

    private static long epochOf(Cell cell) {
        return cell instanceof Cell.Counter counter ? counter.epoch().hlc() : 0;
    }

    private static long totalOf(@Nullable Slot slot, Actor actor, long epochHlc, long afterHlc) {
        for (int i = 0; slot != null && i < slot.size(); i++) {
            Long total = slot.dot(i).actor().equals(actor) && slot.dot(i).hlc() > afterHlc
                    ? totalOf(slot.cell(i), epochHlc)
                    : null;
            if (total != null) {
                return total;
            }
        }
        return 0;
    }

    /** Returns null unless the cell is a share of integers that counts in this epoch. */
    private static @Nullable Long totalOf(Cell cell, long epochHlc) {
        if (cell instanceof Cell.Counter counter && epochOf(cell) == epochHlc) {
            return counter.increment();
        }
        if (cell instanceof Cell.PnCounter counter && counter.increment() instanceof Value.Int total) {
            return total.value();
        }
        return null;
    }

    public void write(ByteWriter out) {
        out.varint(path.depth());
        for (String key : path.keys()) {
            out.blob(key.getBytes(StandardCharsets.UTF_8));
        }
        out.fixed64(dot.hlc()).bytes(dot.actor().bytes()).varint(share == null ? 0 : 1);
        if (share != null) {
            out.fixed64(share.epochHlc)
                    .fixed64(share.knownHlc)
                    .fixed64(share.before)
                    .fixed64(share.after);
        }
    }

    public static FieldWrite read(ByteReader in) {
        Path path = Path.ROOT;
        for (long depth = in.varint(); depth > 0; depth--) {
            path = path.child(new String(in.blob(), StandardCharsets.UTF_8));
        }
        Dot dot = new Dot(in.fixed64(), Actor.of(in.bytes(Actor.LENGTH)));
        CounterShare share =
                in.varint(1) == 0 ? null : new CounterShare(in.fixed64(), in.fixed64(), in.fixed64(), in.fixed64());
        return new FieldWrite(path, dot, share);
    }
}
