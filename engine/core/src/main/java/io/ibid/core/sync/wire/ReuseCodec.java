package io.ibid.core.sync.wire;

import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/** Encodes the bodies of STAGED and REUSE. */
final class ReuseCodec {
    private static final int HASH_BYTES = 16;
    private static final int IS_PIECE = 0x08;

    private ReuseCodec() {}

    static byte[] write(Message.Staged staged) {
        ByteWriter out = new ByteWriter().varint(staged.runs().size());
        staged.runs().forEach(run -> write(out.fixed32(run.first()).varint(run.entries()), run.hash()));
        out.varint(staged.pieces().size());
        staged.pieces().forEach(piece -> write(out, piece));
        if (staged.baseline() != 0) {
            out.varint(staged.baseline());
        }
        return out.toByteArray();
    }

    private static void write(ByteWriter out, ContentHash hash) {
        out.fixed64(hash.high()).fixed64(hash.low());
    }

    static Message.Staged readStaged(ByteReader in) {
        List<Message.Run> runs = new ArrayList<>();
        for (int left = count(in, "runs", SyncThreshold.REUSABLE_SEGMENTS.value()); left > 0; left--) {
            Message.Run run = new Message.Run(in.fixed32(), in.varint(Integer.MAX_VALUE), readHash(in));
            if (run.entries() == 0) {
                throw new ProtocolException("STAGED with a run of no entries");
            }
            runs.add(run);
        }
        List<ContentHash> pieces = new ArrayList<>();
        for (int left = count(in, "pieces", Limits.STAGED_PIECES); left > 0; left--) {
            pieces.add(readHash(in));
        }
        long baseline = in.remaining() == 0 ? 0 : in.varint();
        if (baseline < 0) {
            throw new ProtocolException("STAGED with a baseline of 2^63 or more");
        }
        in.expectEnd();
        return new Message.Staged(runs, pieces, baseline);
    }

    private static int count(ByteReader in, String items, long max) {
        int count = in.count(HASH_BYTES);
        if (count > max) {
            throw new ProtocolException(
                    FaultCode.LIMIT, "STAGED names " + count + " " + items + ", and the limit is " + max);
        }
        return count;
    }

    private static ContentHash readHash(ByteReader in) {
        return new ContentHash(in.fixed64(), in.fixed64());
    }

    static byte[] write(Message.Reuse reuse) {
        return new ByteWriter()
                .u8(reuse.lane() | (reuse.isPiece() ? IS_PIECE : 0))
                .varint(reuse.index())
                .varint(reuse.readAt())
                .toByteArray();
    }

    static Message.Reuse readReuse(ByteReader in) {
        int flags = in.varint(MessageType.LANE_MASK | IS_PIECE);
        Message.Reuse reuse = new Message.Reuse(
                flags & MessageType.LANE_MASK, (flags & IS_PIECE) != 0, in.varint(Integer.MAX_VALUE), in.varint());
        in.expectEnd();
        return reuse;
    }
}
