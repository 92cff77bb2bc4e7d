package io.ibid.core.sync.wire;

import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/** Encodes the part of HELD that follows the collection. Stateless. */
final class HeldCodec {
    private static final int ASK = 0;
    private static final int FILTER = 1;
    private static final int LIST_REQUEST = 2;
    private static final int LIST = 3;
    private static final int HITS = 4;
    private static final int ASK_OF_QUERIES = 5;

    private HeldCodec() {}

    static void write(ByteWriter out, HeldStep step) {
        switch (step) {
            case HeldStep.Ask(int candidates) -> out.u8(ASK).varint(candidates);
            case HeldStep.AskOfQueries(int candidates, List<Long> queries) -> {
                out.u8(ASK_OF_QUERIES).varint(candidates).varint(queries.size());
                queries.forEach(out::varint);
            }
            case HeldStep.Filter(HashFilter held) -> held.write(out.u8(FILTER));
            case HeldStep.ListRequest request -> out.u8(LIST_REQUEST);
            case HeldStep.Listing(List<Long> hashes) -> {
                out.u8(LIST).varint(hashes.size());
                hashes.forEach(out::fixed64);
            }
            case HeldStep.Hits(List<Integer> indexes) -> {
                out.u8(HITS).varint(indexes.size());
                int next = 0;
                for (int index : indexes) {
                    out.varint(index - next);
                    next = index + 1;
                }
            }
        }
    }

    static HeldStep read(ByteReader in) {
        int kind = in.u8();
        return switch (kind) {
            case ASK -> new HeldStep.Ask(candidates(in));
            case ASK_OF_QUERIES -> new HeldStep.AskOfQueries(candidates(in), queries(in));
            case FILTER -> new HeldStep.Filter(HashFilter.read(in));
            case LIST_REQUEST -> new HeldStep.ListRequest();
            case LIST -> new HeldStep.Listing(hashes(in));
            case HITS -> new HeldStep.Hits(indexes(in));
            default -> throw new ProtocolException("HELD of the unknown kind " + kind);
        };
    }

    private static int candidates(ByteReader in) {
        int candidates = in.varint(SyncThreshold.HELD_CANDIDATES.intValue());
        if (candidates == 0) {
            throw new ProtocolException("HELD asks about 0 documents");
        }
        return candidates;
    }

    private static List<Long> queries(ByteReader in) {
        int size = in.count(1);
        if (size > SyncThreshold.SUBSCRIPTIONS.intValue()) {
            throw new ProtocolException(FaultCode.LIMIT, "HELD about " + size + " queries");
        }
        List<Long> queries = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            long id = in.varint();
            if (id <= (queries.isEmpty() ? Message.Query.EVERYTHING : queries.getLast())) {
                throw new ProtocolException("HELD about query " + id + " out of order");
            }
            queries.add(id);
        }
        return queries;
    }

    private static List<Long> hashes(ByteReader in) {
        int size = size(in, Long.BYTES);
        List<Long> hashes = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            hashes.add(in.fixed64());
        }
        return hashes;
    }

    private static List<Integer> indexes(ByteReader in) {
        int size = size(in, 1);
        List<Integer> indexes = new ArrayList<>(size);
        int next = 0;
        for (int i = 0; i < size; i++) {
            int index = next + in.varint(SyncThreshold.HELD_CANDIDATES.intValue() - 1);
            if (index >= SyncThreshold.HELD_CANDIDATES.intValue()) {
                throw new ProtocolException("HELD with a hit at the invalid index " + index);
            }
            indexes.add(index);
            next = index + 1;
        }
        return indexes;
    }

    private static int size(ByteReader in, int bytesPerItem) {
        int size = in.count(bytesPerItem);
        if (size > SyncThreshold.HELD_CANDIDATES.intValue()) {
            throw new ProtocolException(FaultCode.LIMIT, "HELD with a list of " + size + " items");
        }
        return size;
    }
}
