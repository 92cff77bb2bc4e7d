package io.ibid.core.mesh;

import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The latest record of every other peer. A link between two of them counts when both tell of it, so that the death of a peer shows as soon
 * as its neighbours have noticed; who cannot be reached over such links is not shown, and forgotten after a while. Loop only.
 */
final class Roster {
    private static final Logger log = Logs.of(Roster.class);

    private static final int RECORD_SIZE = 200;
    private static final int CONNECTION_SIZE = 60;

    private final PeerKey own;
    private final SortedMap<PeerKey, Entry> entries = new TreeMap<>();
    private long size;
    private boolean isFull;

    private static final class Entry {
        private final SignedRecord signed;
        /** Since when its owner cannot be reached; negative when it can. */
        private long goneSinceMs;

        private Entry(SignedRecord signed, long goneSinceMs) {
            this.signed = signed;
            this.goneSinceMs = goneSinceMs;
        }

        private PeerRecord record() {
            return signed.record();
        }
    }

    Roster(PeerKey own) {
        this.own = own;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    @Nullable
    PeerRecord get(PeerKey owner) {
        Entry entry = entries.get(owner);
        return entry == null ? null : entry.record();
    }

    @Nullable
    SignedRecord signed(PeerKey owner) {
        Entry entry = entries.get(owner);
        return entry == null ? null : entry.signed;
    }

    void forEach(Consumer<SignedRecord> action) {
        entries.values().forEach(entry -> action.accept(entry.signed));
    }

    /** Whether there is no such record of another peer yet, nor a later one. */
    boolean isNews(PeerRecord record) {
        PeerRecord known = get(record.owner());
        return known == null || record.version().isAfter(known.version());
    }

    /** Takes a record of another peer, unless a later one is here; false when it is no news. */
    boolean add(SignedRecord signed, long nowMs) {
        PeerRecord record = signed.record();
        if (!isNews(record)) {
            return false;
        }
        Entry known = entries.get(record.owner());
        long grown = size + sizeOf(signed) - (known == null ? 0 : sizeOf(known.signed));
        if (ChannelThreshold.PRESENCE_ROSTER_BYTES.isExceededBy(grown)) {
            if (!isFull) {
                log.warn(
                        "The presence graph is full at {} peers; further presence records are ignored", entries.size());
            }
            isFull = true;
            return false;
        }
        size = grown;
        entries.put(record.owner(), new Entry(signed, known == null ? nowMs : known.goneSinceMs));
        return true;
    }

    private static int sizeOf(SignedRecord signed) {
        PeerRecord record = signed.record();
        PeerDescription description = record.description();
        return RECORD_SIZE
                + signed.bytes().length
                + description.deviceName().length()
                + description.os().length()
                + description.release().length()
                + description.metadata().length()
                + record.connections().size() * CONNECTION_SIZE;
    }

    /**
     * Finds out who can be reached, and what the mesh looks like.
     *
     * @param back told of those who were away for so long that others may not know them any more
     */
    PresenceGraph look(boolean hasServer, List<Connection> links, long nowMs, Consumer<PeerKey> back) {
        SortedMap<PeerKey, List<Connection>> reached = reach(links);
        entries.forEach((key, entry) -> {
            if (!reached.containsKey(key)) {
                entry.goneSinceMs = entry.goneSinceMs < 0 ? nowMs : entry.goneSinceMs;
            } else if (entry.goneSinceMs >= 0) {
                if (ChannelThreshold.PRESENCE_REANNOUNCE_MS.isReachedBy(nowMs - entry.goneSinceMs)) {
                    back.accept(key);
                }
                entry.goneSinceMs = -1;
            }
        });
        List<PresenceGraph.Member> members = new ArrayList<>(reached.size());
        reached.forEach((key, connections) -> members.add(member(key, connections)));
        return new PresenceGraph(hasServer, links, members);
    }

    private PresenceGraph.Member member(PeerKey key, List<Connection> connections) {
        PeerRecord record = get(key);
        return record == null
                ? new PresenceGraph.Member(key, null, false, connections)
                : new PresenceGraph.Member(key, record.description(), record.hasServer(), connections);
    }

    /** Everybody who can be reached over links that both ends tell of, with these links. Our own links we know by ourselves. */
    private SortedMap<PeerKey, List<Connection>> reach(List<Connection> links) {
        SortedMap<PeerKey, List<Connection>> reached = new TreeMap<>();
        Deque<PeerKey> open = new ArrayDeque<>();
        for (Connection link : links) {
            reached.put(link.peer(), new ArrayList<>(List.of(new Connection(own, link.transport()))));
            open.add(link.peer());
        }
        while (!open.isEmpty()) {
            PeerKey key = open.remove();
            PeerRecord record = get(key);
            for (Connection told : record == null ? List.<Connection>of() : record.connections()) {
                PeerRecord other = get(told.peer());
                if (other != null && other.tellsOf(key)) {
                    reached.getOrDefault(key, new ArrayList<>()).add(told);
                    if (reached.putIfAbsent(told.peer(), new ArrayList<>()) == null) {
                        open.add(told.peer());
                    }
                }
            }
        }
        reached.values().forEach(connections -> connections.sort(Comparator.comparing(Connection::peer)));
        return reached;
    }

    /** Forgets who was away for long enough. */
    void forget(long nowMs) {
        entries.values().removeIf(entry -> {
            boolean isOver = entry.goneSinceMs >= 0
                    && ChannelThreshold.PRESENCE_EXPIRY_MS.isReachedBy(nowMs - entry.goneSinceMs);
            size -= isOver ? sizeOf(entry.signed) : 0;
            return isOver;
        });
        isFull = false;
    }

    /** Whether anybody is away who is not forgotten yet. */
    boolean hasGone() {
        return entries.values().stream().anyMatch(entry -> entry.goneSinceMs >= 0);
    }
}
