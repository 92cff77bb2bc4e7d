package io.ibid.core.store.image;

import io.ibid.core.storage.Snapshot;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/**
 * The ids of the latest client requests that have written. An id is stored in the commit of its write, so a restart or a
 * failover keeps both or neither. The ids form a ring in the local state, in which each new one replaces the oldest.
 * Stateless.
 */
public final class RequestIdTable {
    private static final String IDS = "request ids";

    /** Has the id at each position of the ring, and {@link #NEXT}. */
    private static final String RING = "request id ring";

    private static final String NEXT = "next";

    private RequestIdTable() {}

    public static boolean contains(Snapshot snapshot, String id) {
        return LocalStateTable.get(snapshot, IDS, id) != null;
    }

    /** Returns the writes that add an id to a ring of this capacity. There are none if it has the id already. */
    public static List<SidePut> addition(Snapshot snapshot, String id, long capacity) {
        if (contains(snapshot, id)) {
            return List.of();
        }
        long position = LocalStateTable.get(snapshot, RING, NEXT) instanceof Value.Int(long next) ? next % capacity : 0;
        List<SidePut> puts = new ArrayList<>();
        if (LocalStateTable.get(snapshot, RING, Long.toString(position)) instanceof Value.Text(String oldest)) {
            puts.add(LocalStateTable.put(IDS, oldest, null));
        }
        puts.add(LocalStateTable.put(IDS, id, Value.TRUE));
        puts.add(LocalStateTable.put(RING, Long.toString(position), Value.of(id)));
        puts.add(LocalStateTable.put(RING, NEXT, Value.of(position + 1)));
        return puts;
    }
}
