package io.ibid.simulation;

import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads all frames of a world and keeps which kinds of messages there were. One thread. */
final class Seen {
    /** What peers can say to each other, and of RESET and HELD the kinds. */
    static final List<String> ALL = List.of(
            "HELLO",
            "SUBS",
            "RESUME",
            "RESUME_OK",
            "RESET STORE",
            "RESET CHAIN",
            "RESET AHEAD",
            "RESET REAPED",
            "RESET OLD",
            "RESET ECHO",
            "RESET FILTER",
            "RECON",
            "HELD",
            "CHUNK",
            "CUT",
            "ACK",
            "NEED",
            "FORGET",
            "CREDIT",
            "MODE",
            "PING",
            "ERROR");

    /** What no world can show, and why. Tests of their own hold peers to it: ResumptionTest and, for AHEAD, RestoreTest. */
    static final SortedMap<String, String> BEYOND_WORLDS = new TreeMap<>(Map.of(
            "RESET STORE", "a store gets another id between two messages of a greeting",
            "RESET AHEAD", "somebody writes nothing between putting back his folder and meeting others",
            "RESET OLD", "it takes 65,536 commits",
            "RESET ECHO", "reserved, nobody says it"));

    private static final int TYPE_AT = 2;
    private static final int HELLO = 1;

    private final TreeMap<String, FrameReader> readers = new TreeMap<>();
    private final TreeSet<String> labels = new TreeSet<>();

    /** Watches only: what is sent must not come to know of it. */
    void sent(String from, String to, byte[] frame) {
        String way = from + " " + to;
        if (frame[TYPE_AT] == HELLO) {
            readers.put(way, new FrameReader());
        }
        FrameReader reader = readers.get(way);
        if (reader == null) {
            return;
        }
        try {
            reader.open(frame);
            for (Message message = reader.next(); message != null; message = reader.next()) {
                labels.add(message instanceof Message.Reset reset ? "RESET " + reset.reason() : message.label());
            }
        } catch (ProtocolException twoLinks) {
            // Both have dialled, and two streams look like one here: reads on from the next greeting.
            readers.remove(way);
        }
    }

    SortedSet<String> labels() {
        return Collections.unmodifiableSortedSet(labels);
    }
}
