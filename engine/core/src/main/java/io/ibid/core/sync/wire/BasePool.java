package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The memory of the bases of all sessions of one database. A server sends the same version of a document to many
 * devices, so equal vectors and slots of sent bases are kept and counted once. Loop only.
 */
public final class BasePool {
    /** How much of the memory share the bases of all databases take. Each level says what happens at it. */
    enum Pressure {
        /** Up to half: the limits that remote peers were given are lifted. */
        LOW,
        /** Up to three quarters: unused bases expire sooner. */
        MODERATE,
        /** Up to seven eighths: no further sent document gets a base. */
        HIGH,
        /** Up to all: a remote peer whose bases grow is given a limit. */
        FULL,
        /** Entries are sent without bases. */
        OVERDRAWN,
        /** Beyond twice the share and one full lane: a session whose received bases grow is ended. */
        EXHAUSTED;

        boolean isAtLeast(Pressure other) {
            return compareTo(other) >= 0;
        }

        static Pressure of(long usedBytes, long shareBytes) {
            if (usedBytes > shareBytes) {
                return usedBytes > 2 * shareBytes + SyncThreshold.LANE_BASES_BYTES.value() ? EXHAUSTED : OVERDRAWN;
            }
            if (usedBytes > shareBytes / 4 * 3) {
                return usedBytes > shareBytes / 8 * 7 ? FULL : HIGH;
            }
            return usedBytes > shareBytes / 2 ? MODERATE : LOW;
        }
    }

    /** A vector or a slot, and the number of its uses in bases, which is positive. */
    private static final class SharedPart {
        final Object value;
        int uses;

        SharedPart(Object value) {
            this.value = value;
        }
    }

    private final MemoryAccount memory;
    private final Map<Object, SharedPart> parts = new LinkedHashMap<>();

    public BasePool(MemoryAccount memory) {
        this.memory = memory;
    }

    Pressure pressure() {
        return pressureWith(0);
    }

    private Pressure pressureWith(long bytes) {
        return Pressure.of(memory.usedBytesOfAll() + bytes, memory.shareBytes());
    }

    /** Counts a change in the size of a session's received bases. */
    void countReceived(long grownBytes) {
        memory.reserve(grownBytes);
    }

    /** Returns whether a writer may keep a base in place of the previous one, if there is one. */
    boolean hasRoom(@Nullable EntryBase previous, EntryBase next) {
        if (previous != null) {
            return !pressureWith(next.bytes() - previous.bytes()).isAtLeast(Pressure.OVERDRAWN);
        }
        long bytes = next.bytes();
        for (Object part : partsOf(next)) {
            bytes -= parts.containsKey(part) ? bytesOf(part) : 0;
        }
        return !pressureWith(bytes).isAtLeast(Pressure.HIGH);
    }

    /** Returns an equal base that consists of shared parts. The caller must {@link #release} it. */
    EntryBase retain(EntryBase base) {
        memory.reserve(base.bytes());
        Slots slots = new Slots(base.slots().size());
        for (int i = 0; i < base.slots().size(); i++) {
            slots.appendTrusted(base.slots().key(i), (Slot) share(base.slots().slot(i)));
        }
        return new EntryBase(
                base.key(),
                (VersionVector) share(base.vv()),
                (VersionVector) share(base.reap()),
                base.epochs(),
                slots,
                (VersionVector) share(base.restFloor()),
                base.bytes());
    }

    private Object share(Object part) {
        SharedPart shared = parts.computeIfAbsent(part, SharedPart::new);
        if (shared.uses++ > 0) {
            memory.release(bytesOf(part));
        }
        return shared.value;
    }

    void release(EntryBase base) {
        long bytes = base.bytes();
        for (Object part : partsOf(base)) {
            SharedPart shared = Objects.requireNonNull(parts.get(part));
            if (--shared.uses == 0) {
                parts.remove(part);
            } else {
                bytes -= bytesOf(part);
            }
        }
        memory.release(bytes);
    }

    private static List<Object> partsOf(EntryBase base) {
        List<Object> all = new ArrayList<>(List.of(base.vv(), base.reap(), base.restFloor()));
        for (int i = 0; i < base.slots().size(); i++) {
            all.add(base.slots().slot(i));
        }
        return all;
    }

    private static long bytesOf(Object part) {
        return part instanceof Slot slot ? EntryBase.bytesOf(slot) : EntryBase.bytesOf((VersionVector) part);
    }
}
