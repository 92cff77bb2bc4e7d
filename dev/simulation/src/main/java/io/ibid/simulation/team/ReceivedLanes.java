package io.ibid.simulation.team;

import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries that each lane of each session has carried in one direction, in their order. A REUSE names some of them only
 * by their hash. One thread.
 */
final class ReceivedLanes {
    private final List<List<Message.Entry>> lanes = new ArrayList<>();

    /** Returns a new lane, to which the caller appends its entries. */
    List<Message.Entry> open() {
        List<Message.Entry> lane = new ArrayList<>();
        lanes.add(lane);
        return lane;
    }

    /** Returns the entries of a staged run, or none if no lane has carried them in this order. */
    List<Message.Entry> entriesOf(Message.Run run) {
        for (List<Message.Entry> lane : lanes.reversed()) {
            for (int start = 0; start + run.entries() <= lane.size(); start++) {
                List<Message.Entry> entries = lane.subList(start, start + run.entries());
                if (matches(run, entries)) {
                    return List.copyOf(entries);
                }
            }
        }
        return List.of();
    }

    private static boolean matches(Message.Run run, List<Message.Entry> entries) {
        Message.Entry first = entries.getFirst();
        if (ContentHash.ofVersion(first.key(), first.delta().vv()) != run.first()) {
            return false;
        }
        ContentHash.OfEntries hash = new ContentHash.OfEntries();
        entries.forEach(entry -> hash.add(entry.key(), entry.delta(), entry.signature() != null));
        return hash.finish().equals(run.hash());
    }
}
