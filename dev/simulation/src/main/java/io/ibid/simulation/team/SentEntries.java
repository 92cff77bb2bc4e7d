package io.ibid.simulation.team;

import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.Piece;
import io.ibid.core.value.ByteReader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the entries that a server sends, also those that a REUSE names in part or as a whole. For that it keeps all
 * that a device can have staged from a broken connection. One thread.
 */
final class SentEntries {
    private final Checks checks;
    private final Map<ContentHash, byte[]> pieces = new HashMap<>();
    private final ReceivedLanes earlierLanes = new ReceivedLanes();

    SentEntries(Checks checks) {
        this.checks = checks;
    }

    /** The server's direction of one connection. */
    final class Downlink {
        private final FrameReader frames = new FrameReader();
        private final Map<Integer, List<Message.Entry>> lanes = new HashMap<>();

        /** Null until the device has sent STAGED. */
        private Message.@Nullable Staged staged;

        FrameReader frames() {
            return frames;
        }

        void onOffered(Message.Staged offer) {
            staged = offer;
        }

        /** Returns the entries that end in the message, which must be the last one that {@link #frames} has read. */
        List<Message.Entry> entriesOf(Message message) {
            return switch (message) {
                case Message.Chunk chunk -> record(chunk.lane(), chunk.entries());
                case Message.Reuse reuse -> record(reuse.lane(), reuse.isPiece() ? supplyPiece(reuse) : runOf(reuse));
                default -> List.of();
            };
        }

        private List<Message.Entry> supplyPiece(Message.Reuse reuse) {
            byte[] piece = pieces.get(Objects.requireNonNull(staged).pieces().get(reuse.index()));
            if (piece == null) {
                checks.report("M1", "the server names a piece that it has never sent");
                return List.of();
            }
            checks.count("M1 resumed pieces");
            return frames.supplyPiece(reuse.lane(), new ByteReader(piece));
        }

        private List<Message.Entry> runOf(Message.Reuse reuse) {
            List<Message.Entry> run =
                    earlierLanes.entriesOf(Objects.requireNonNull(staged).runs().get(reuse.index()));
            if (run.isEmpty()) {
                checks.report("M1", "the server names a run that it has never sent");
            }
            checks.count("M1 resumed runs");
            return run;
        }

        /** The connection may break after any message, and the device then offers the pieces of its unfinished entries. */
        private List<Message.Entry> record(int lane, List<Message.Entry> entries) {
            lanes.computeIfAbsent(lane, first -> earlierLanes.open()).addAll(entries);
            for (byte[] partial : frames.copyPartialEntries()) {
                for (Piece piece : Piece.cut(partial, 0, partial.length)) {
                    pieces.computeIfAbsent(
                            piece.hash(),
                            hash -> Arrays.copyOfRange(partial, piece.offset(), piece.offset() + piece.length()));
                }
            }
            return entries;
        }
    }

    Downlink connect() {
        return new Downlink();
    }
}
