package io.ibid.core.sync.wire;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.Range;
import io.ibid.core.sync.reconcile.RangeCodec;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/** Encodes the part of RECON that follows the query id. Stateless. */
final class ReconCodec {
    private static final int OPEN = 0;
    private static final int EQUAL = 1;
    private static final int RANGES = 2;
    private static final int WANT = 3;
    private static final int PLAIN = 4;
    private static final int REPLIES = 5;
    private static final int DECLINED = 6;
    private static final int ABRIDGED = 7;
    /** The size of a hash and an empty vector. */
    private static final int WANTED_BYTES_MIN = 9;

    private ReconCodec() {}

    static void write(ByteWriter out, DictionaryWriter dictionaries, ReconStep step) {
        switch (step) {
            case ReconStep.Open(Fingerprint all) -> {
                out.u8(OPEN).varint(all.count());
                if (all.count() != 0) {
                    out.fixed64(all.high()).fixed64(all.low());
                }
            }
            case ReconStep.Equal equal -> out.u8(EQUAL);
            case ReconStep.Ranges(List<Range> ranges) -> RangeCodec.write(out.u8(RANGES), ranges);
            case ReconStep.Want(List<ReconStep.Wanted> documents, boolean isLast) -> {
                out.u8(WANT).u8(isLast ? 1 : 0).varint(documents.size());
                for (ReconStep.Wanted document : documents) {
                    dictionaries.heldVector(out.fixed64(document.hash()), document.vector());
                }
            }
            case ReconStep.Plain plain -> out.u8(PLAIN);
            case ReconStep.Replies(List<Range> ranges) -> RangeCodec.write(out.u8(REPLIES), ranges);
            case ReconStep.Declined declined -> out.u8(DECLINED);
            case ReconStep.Abridged abridged -> out.u8(ABRIDGED);
        }
    }

    static ReconStep read(ByteReader in, DictionaryReader dictionaries) {
        int kind = in.u8();
        return switch (kind) {
            case OPEN -> new ReconStep.Open(fingerprint(in));
            case EQUAL -> new ReconStep.Equal();
            case RANGES -> new ReconStep.Ranges(RangeCodec.read(in, ReconStep.RANGES_MAX));
            case WANT -> want(in, dictionaries);
            case PLAIN -> new ReconStep.Plain();
            case REPLIES -> new ReconStep.Replies(RangeCodec.read(in, ReconStep.RANGES_MAX));
            case DECLINED -> new ReconStep.Declined();
            case ABRIDGED -> new ReconStep.Abridged();
            default -> throw new ProtocolException("RECON of the unknown kind " + kind);
        };
    }

    private static Fingerprint fingerprint(ByteReader in) {
        long count = in.varint();
        if (count < 0) {
            throw new ProtocolException("RECON of more than 2^63 documents");
        }
        return count == 0 ? Fingerprint.EMPTY : new Fingerprint(count, in.fixed64(), in.fixed64());
    }

    private static ReconStep want(ByteReader in, DictionaryReader dictionaries) {
        boolean isLast = in.varint(1) == 1;
        int size = in.count(WANTED_BYTES_MIN);
        if (SyncThreshold.LIST_ITEMS.isExceededBy(size)) {
            throw new ProtocolException(FaultCode.LIMIT, "RECON wants " + size + " documents at once");
        }
        List<ReconStep.Wanted> documents = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            long hash = in.fixed64();
            VersionVector vector = dictionaries.vector(in);
            documents.add(new ReconStep.Wanted(hash, vector));
        }
        return new ReconStep.Want(documents, isLast);
    }
}
