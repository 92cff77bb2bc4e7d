package io.ibid.simulation.oracle;

import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decodes all frames of a run, and records which kinds of messages occurred. One thread. */
public final class MessageLog {
    /**
     * The messages and RESET reasons that a range of seeds should reach. Those about set-aside documents are left to
     * scripted tests.
     */
    public static final List<String> ALL = List.of(
            "HELLO",
            "SUBS",
            "RESUME",
            "RESUME_OK",
            "RESET STORE",
            "RESET CHAIN",
            "RESET AHEAD",
            "RESET REAPED",
            "RESET OLD",
            "RESET FILTER",
            "RESET RIGHTS",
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

    private static final int SESSION_CHANNEL = 0;

    private final TreeSet<String> labels = new TreeSet<>();
    private @Nullable String accusation;

    /** Returns a reader for the frames of one end of a connection, which passes their messages to the consumer. */
    public Consumer<byte[]> reader(Consumer<Message> onMessage) {
        return reader(new FrameReader(), onMessage);
    }

    /** Like {@link #reader(Consumer)}, for a consumer that supplies the reused pieces to the frame reader. */
    public Consumer<byte[]> reader(FrameReader reader, Consumer<Message> onMessage) {
        return frame -> {
            if (frame[0] == SESSION_CHANNEL) {
                reader.open(frame);
                for (Message message = reader.next(); message != null; message = reader.next()) {
                    labels.add(message instanceof Message.Reset reset ? "RESET " + reset.reason() : message.label());
                    if (message instanceof Message.Fault fault && fault.code().isViolation()) {
                        accusation = fault.text();
                    }
                    onMessage.accept(message);
                }
            }
        };
    }

    /**
     * Checks I12 for runs without a hostile peer. No other oracle would notice a false accusation, because the next
     * session repairs its effects.
     */
    public void requireNoViolationReported() {
        if (accusation != null) {
            throw new Violation("I12", "an honest peer was cut off: " + accusation);
        }
    }

    public SortedSet<String> labels() {
        return Collections.unmodifiableSortedSet(labels);
    }
}
