package io.ibid.acceptance.failover;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The operations on one register, and a check that they are linearizable. Every write has a value of its own, and then
 * the check needs no search (the zone test of Gibbons and Korach).
 *
 * <p>A write and the reads of its value form a group. If an operation of the group ends before another one starts, the
 * register must hold the value from the group's earliest end to its latest start. Otherwise the whole group can take
 * effect at one instant, anywhere from the latest start to the earliest end. A history is linearizable exactly if no
 * read ends before its write starts, no two values must be held at once, and each instantaneous group has an instant at
 * which no other value must be held.
 */
final class History {
    /** The end of a write whose outcome is unknown: it may take effect at any later time, or never. */
    static final long NEVER = Long.MAX_VALUE;

    /** A write that was certainly rejected is not part of a history. */
    record Operation(boolean isWrite, long value, long start, long end) {}

    private record Zone(Operation endsFirst, Operation startsLast) {
        Zone with(Operation read) {
            return new Zone(
                    read.end < endsFirst.end ? read : endsFirst, read.start > startsLast.start ? read : startsLast);
        }

        boolean isHeld() {
            return endsFirst.end < startsLast.start;
        }
    }

    private final List<Operation> operations = new ArrayList<>();

    synchronized History write(long value, long start, long end) {
        operations.add(new Operation(true, value, start, end));
        return this;
    }

    synchronized History read(long value, long start, long end) {
        operations.add(new Operation(false, value, start, end));
        return this;
    }

    synchronized List<Operation> operations() {
        return List.copyOf(operations);
    }

    /** Names operations that no order explains, if there are any. */
    synchronized Optional<String> violation() {
        Map<Long, Operation> writes = new HashMap<>();
        Map<Long, Zone> zones = new HashMap<>();
        for (Operation write : operations.stream().filter(Operation::isWrite).toList()) {
            if (writes.put(write.value, write) != null) {
                throw new IllegalStateException("the value " + write.value + " was written twice");
            }
            zones.put(write.value, new Zone(write, write));
        }
        for (Operation read : operations.stream().filter(one -> !one.isWrite).toList()) {
            Operation write = writes.get(read.value);
            if (write == null || read.end < write.start) {
                return Optional.of(read + " saw a value that was not written before");
            }
            zones.put(read.value, zones.get(read.value).with(read));
        }
        return overlap(zones.values().stream()
                .sorted(Comparator.comparingLong(zone -> zone.endsFirst.end))
                .toList());
    }

    /** In this order, a zone can only conflict with the last held zone that begins before its own latest start. */
    private static Optional<String> overlap(List<Zone> byEarliestEnd) {
        TreeMap<Long, Zone> held = new TreeMap<>();
        for (Zone zone : byEarliestEnd) {
            Map.Entry<Long, Zone> before = held.lowerEntry(zone.startsLast.start);
            if (before != null && zone.endsFirst.end < before.getValue().startsLast.start) {
                return Optional.of("stale read: " + before.getValue() + " conflicts with " + zone);
            }
            if (zone.isHeld()) {
                held.put(zone.endsFirst.end, zone);
            }
        }
        return Optional.empty();
    }
}
