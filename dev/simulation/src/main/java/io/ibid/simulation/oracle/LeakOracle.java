package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks I10: no frame contains data that the sender's sync scope keeps from the receiver. Values carry unique markers.
 * A marker that reaches a peer while a scope keeps its collection from a remote peer must not appear in any frame to
 * that remote peer, until the scope opens. One thread.
 */
public final class LeakOracle {
    private static final byte[] MARK = "secret-".getBytes(StandardCharsets.US_ASCII);

    private final Guarantees guarantees;
    private final int peers;
    private final List<SortedSet<Long>> known = new ArrayList<>();
    /** The markers that must not be sent, by sender, receiver and collection. */
    private final TreeMap<String, TreeMap<String, TreeSet<Long>>> forbidden = new TreeMap<>();

    private long planted;
    private @Nullable Violation leak;

    public LeakOracle(Guarantees guarantees, int peers) {
        this.guarantees = guarantees;
        this.peers = peers;
        for (int i = 0; i < peers; i++) {
            known.add(new TreeSet<>());
        }
    }

    /** Returns a new unique marker. */
    public Value plant() {
        planted++;
        return Value.of("secret-" + planted + ".");
    }

    /** Records the markers in a published commit. */
    public void published(int peer, Commit commit) {
        for (Touch touch : commit.touched()) {
            learn(peer, commit.after().record(touch.key()));
        }
    }

    /** Records the markers in a store that has just opened. A crash may have left commits that were never published. */
    public void started(int peer, Published state) {
        try (ChangeScan scan = state.changes(null, 0, null)) {
            for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                learn(peer, state.record(entry.key()));
            }
        }
    }

    private void learn(int peer, @Nullable Record record) {
        if (record != null) {
            marks(record).forEach(mark -> learn(peer, record.key().collection(), mark));
        }
    }

    private void learn(int peer, String collection, long mark) {
        if (known.get(peer).add(mark)) {
            for (int other = 0; other < peers; other++) {
                if (!guarantees.isOpen(peer, other, collection)) {
                    forbidden
                            .computeIfAbsent(way(peer, other), way -> new TreeMap<>())
                            .computeIfAbsent(collection, name -> new TreeSet<>())
                            .add(mark);
                }
            }
        }
    }

    /** Records that a peer's scopes have changed, so that the markers of collections that are now open may be sent. */
    public void restricted(int peer) {
        for (int other = 0; other < peers; other++) {
            int receiver = other;
            forbidden
                    .getOrDefault(way(peer, other), new TreeMap<>())
                    .keySet()
                    .removeIf(collection -> guarantees.isOpen(peer, receiver, collection));
        }
    }

    /**
     * Searches a frame for forbidden markers. A leak is reported by the next {@link #check}, so that no exception
     * passes through the sender's code.
     */
    public void sent(int from, int to, byte[] frame) {
        TreeMap<String, TreeSet<Long>> kept = forbidden.get(way(from, to));
        if (kept == null || kept.isEmpty()) {
            return;
        }
        for (int i = 0; i + MARK.length < frame.length; i++) {
            int at = 0;
            while (at < MARK.length && frame[i + at] == MARK[at]) {
                at++;
            }
            if (at == MARK.length) {
                long mark = number(frame, i + at);
                kept.forEach((collection, marks) -> {
                    if (marks.contains(mark) && leak == null) {
                        leak = new Violation(
                                "I10",
                                "peer " + from + " has sent secret " + mark + " of collection " + collection
                                        + " to peer " + to + ", which its scope forbids");
                    }
                });
            }
        }
    }

    /**
     * Parses the marker's number at this offset. Returns 0, which no marker has, if the chunk ends first, since the
     * next chunk may have more digits.
     */
    private static long number(byte[] frame, int from) {
        long number = 0;
        int at = from;
        for (; at < frame.length && frame[at] >= '0' && frame[at] <= '9'; at++) {
            number = number * 10 + frame[at] - '0';
        }
        return at < frame.length && frame[at] == '.' ? number : 0;
    }

    /** Throws if a marker has leaked. */
    public void check() {
        if (leak != null) {
            throw leak;
        }
    }

    private static List<Long> marks(Record record) {
        List<Long> marks = new ArrayList<>();
        Slots slots = record.document().slots();
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.slot(i);
            for (int j = 0; j < slot.size(); j++) {
                if (slot.cell(j) instanceof Cell.Register(Value.Text(String text)) && text.startsWith("secret-")) {
                    marks.add(number(text.getBytes(StandardCharsets.US_ASCII), MARK.length));
                }
            }
        }
        return marks;
    }

    private static String way(int from, int to) {
        return from + " " + to;
    }
}
