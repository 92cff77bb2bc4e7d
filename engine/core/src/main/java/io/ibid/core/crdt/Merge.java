package io.ibid.core.crdt;

import io.ibid.core.threshold.Ablation;
import io.ibid.core.value.Path;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Joins a document with a delta. In every slot that the delta covers, a cell stays if both sides have it, or if the
 * side without it does not cover its dot. This takes one pass over both sorted lists of slots.
 */
final class Merge {

    private final Document document;
    private final Delta delta;
    private int equivocations;

    private Merge(Document document, Delta delta) {
        this.document = document;
        this.delta = delta;
    }

    static MergeOutcome merge(Document document, Delta delta, long commit) {
        if (delta.vv().isAtMost(document.vv)) {
            return new MergeOutcome(false, !document.vv.isAtMost(delta.vv()), 0, false);
        }
        boolean isForked = Fork.separate(document, delta);
        boolean knewMore = !document.vv.isAtMost(delta.vv());
        Merge merge = new Merge(document, delta);
        document.slots = merge.joinSlots();
        document.vv = document.vv.join(delta.vv());
        VersionVector reap = document.reap.join(delta.reap());
        if (!reap.equals(document.reap)) {
            document.reap = reap;
            document.reapCommit = commit;
        }
        document.epochs = joinEpochs(document.epochs, delta.epochs());
        document.stamp(commit);
        merge.joinHint(knewMore);
        return new MergeOutcome(true, knewMore, merge.equivocations, isForked);
    }

    private Slots joinSlots() {
        Slots local = document.slots;
        Slots remote = delta.slots();
        if (local.isEmpty() && document.vv.isEmpty()) {
            return remote.copy();
        }
        Slots joined = new Slots(local.size() + remote.size());
        int i = 0;
        int j = 0;
        while (i < local.size() || j < remote.size()) {
            int order = i == local.size()
                    ? 1
                    : j == remote.size() ? -1 : local.key(i).compareTo(remote.key(j));
            SlotKey key = order <= 0 ? local.key(i) : remote.key(j);
            Slot here = order <= 0 ? local.slot(i++) : null;
            Slot there = order >= 0 ? remote.slot(j++) : null;
            Slot slot = there == null && !delta.complete() ? here : joinSlot(here, there);
            if (slot != null) {
                joined.appendTrusted(key, slot);
            }
        }
        return joined;
    }

    private @Nullable Slot joinSlot(@Nullable Slot local, @Nullable Slot remote) {
        if (local == null || remote == null) {
            Slot only = local == null ? remote : local;
            return only == null ? null : uncovered(only, local == null ? document.vv : delta.vv());
        }
        Slot.Builder joined = new Slot.Builder();
        int i = 0;
        int j = 0;
        while (i < local.size() || j < remote.size()) {
            int order = i == local.size()
                    ? 1
                    : j == remote.size() ? -1 : local.dot(i).compareTo(remote.dot(j));
            if (order == 0) {
                joined.append(local.dot(i), sameDot(local.cell(i++), remote.cell(j++)));
            } else if (order < 0) {
                if (!delta.vv().covers(local.dot(i))) {
                    joined.append(local.dot(i), local.cell(i));
                }
                i++;
            } else {
                if (!document.vv.covers(remote.dot(j))) {
                    joined.append(remote.dot(j), remote.cell(j));
                }
                j++;
            }
        }
        Slot slot = joined.build();
        return slot != null && Ablation.DROP_LOSING_SIBLINGS.isOn() ? lastWriterOnly(slot) : slot;
    }

    /** Returns the cells that the other side has not removed. */
    private static @Nullable Slot uncovered(Slot slot, VersionVector other) {
        int covered = 0;
        for (int i = 0; i < slot.size(); i++) {
            covered += other.covers(slot.dot(i)) ? 1 : 0;
        }
        if (covered == 0) {
            return slot;
        }
        Slot.Builder rest = new Slot.Builder();
        for (int i = 0; i < slot.size(); i++) {
            if (!other.covers(slot.dot(i))) {
                rest.append(slot.dot(i), slot.cell(i));
            }
        }
        return rest.build();
    }

    /**
     * Picks one of two cells with the same dot. They should be equal; if they differ, every replica must keep the same
     * one.
     */
    private Cell sameDot(Cell local, Cell remote) {
        if (local.equals(remote)) {
            return local;
        }
        equivocations++;
        return Arrays.compareUnsigned(CellCodec.canonicalBytes(local), CellCodec.canonicalBytes(remote)) >= 0
                ? local
                : remote;
    }

    /** Keeps only the winner, as a last-writer-wins register would. Only an ablation uses this. */
    private static Slot lastWriterOnly(Slot slot) {
        for (int i = 0; i < slot.size(); i++) {
            if (slot.cell(i) instanceof Cell.Counter) {
                return slot;
            }
        }
        int winner = slot.isLive() ? slot.winner() : slot.size() - 1;
        return Slot.of(slot.dot(winner), slot.cell(winner));
    }

    private static SortedMap<Path, Dot> joinEpochs(SortedMap<Path, Dot> local, SortedMap<Path, Dot> remote) {
        if (remote.isEmpty()) {
            return local;
        }
        SortedMap<Path, Dot> joined = new TreeMap<>(local);
        remote.forEach((path, epoch) -> joined.merge(path, epoch, Dot::max));
        return joined;
    }

    private void joinHint(boolean knewMore) {
        if (document.hint == null && delta.hint() == null) {
            return;
        }
        // A sender that has seen all of this document's events has the authoritative hint.
        Hint joined = knewMore ? Hint.join(document.hint, delta.hint()) : delta.hint();
        document.hint = document.isTombstone() ? joined : null;
    }
}
