package io.ibid.core.sync.wire;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The body of SETS. It uses no dictionary. Stateless. */
final class SetsCodec {
    private static final int ROOT = 1;
    private static final int REQUEST = 2;
    private static final int RESPONSE = 3;
    private static final int READY = 4;
    private static final int DIFFERENCE = 5;

    /** What one bucket takes in memory beside its values, at most. */
    private static final int BUCKET_BYTES = 1_024;

    private SetsCodec() {}

    static byte[] write(SetsStep step) {
        ByteWriter out = new ByteWriter();
        switch (step) {
            case SetsStep.Root root -> {
                root.login().write(out.u8(ROOT));
                out.varint(root.sets().size());
                root.sets().forEach((name, hash) -> hash.write(out.text(name)));
                writeState(out, root.state());
            }
            case SetsStep.Request request -> {
                out.u8(REQUEST)
                        .varint(request.bytesMax())
                        .varint(request.buckets().size());
                for (SetsStep.Wanted bucket : request.buckets()) {
                    out.text(bucket.set()).varint(bucket.digits().size());
                    bucket.digits().forEach(out::u8);
                    out.varint(bucket.held());
                }
            }
            case SetsStep.Response response -> {
                out.u8(RESPONSE).varint(response.buckets().size());
                response.buckets().forEach(bucket -> writeContent(out, bucket));
            }
            case SetsStep.Ready ready -> {
                Cbor.write(out.u8(READY).fixed64(ready.epoch()), ready.pending());
                Cbor.write(out, ready.lost());
            }
            case SetsStep.Difference page -> {
                Cbor.write(out.u8(DIFFERENCE), page.gained());
                Cbor.write(out, page.lost());
                out.fixed64(page.epoch()).u8(page.result() == null ? 0 : 1);
                if (page.result() != null) {
                    writeState(out, page.result());
                }
            }
        }
        return out.toByteArray();
    }

    private static void writeState(ByteWriter out, SetsStep.State state) {
        state.members().write(out);
        state.credential().write(out);
        out.fixed64(state.atMs());
    }

    private static void writeContent(ByteWriter out, SetsStep.Content bucket) {
        if (bucket.children().isEmpty()) {
            Cbor.write(out.u8(0), new Value.Array(bucket.values()));
        } else {
            out.u8(1);
            bucket.children().forEach(hash -> hash.write(out));
        }
    }

    static SetsStep read(ByteReader in, ParseBudget budget) {
        int kind = in.u8();
        return switch (kind) {
            case ROOT -> readRoot(in);
            case REQUEST ->
                new SetsStep.Request(in.varint(Integer.MAX_VALUE), list(bucketCount(in, budget), () -> readWanted(in)));
            case RESPONSE -> new SetsStep.Response(list(bucketCount(in, budget), () -> readContent(in, budget)));
            case READY -> new SetsStep.Ready(in.fixed64(), readSets(in, budget), readSets(in, budget));
            case DIFFERENCE ->
                new SetsStep.Difference(
                        readSets(in, budget),
                        readSets(in, budget),
                        in.fixed64(),
                        in.varint(1) == 0 ? null : readState(in));
            default -> throw new ProtocolException("SETS with the unknown step " + kind);
        };
    }

    private static int bucketCount(ByteReader in, ParseBudget budget) {
        int count = in.count(2);
        budget.charge((long) count * BUCKET_BYTES);
        return count;
    }

    private static <T> List<T> list(int count, Supplier<T> next) {
        List<T> items = new ArrayList<>(count);
        while (items.size() < count) {
            items.add(next.get());
        }
        return items;
    }

    private static SetsStep.Root readRoot(ByteReader in) {
        MerkleSet.Hash login = MerkleSet.Hash.read(in);
        SortedMap<String, MerkleSet.Hash> sets = new TreeMap<>();
        for (int left = in.count(2 * Long.BYTES); left > 0; left--) {
            sets.put(in.text(), MerkleSet.Hash.read(in));
        }
        return new SetsStep.Root(login, sets, readState(in));
    }

    private static SetsStep.State readState(ByteReader in) {
        return new SetsStep.State(MerkleSet.Hash.read(in), MerkleSet.Hash.read(in), in.fixed64());
    }

    private static SetsStep.Wanted readWanted(ByteReader in) {
        return new SetsStep.Wanted(
                in.text(),
                list(in.varint(MerkleSet.DIGITS), () -> in.varint(MerkleSet.FANOUT - 1)),
                in.varint(Integer.MAX_VALUE));
    }

    private static SetsStep.Content readContent(ByteReader in, ParseBudget budget) {
        return in.varint(1) == 0
                ? new SetsStep.Content(List.of(), elementsOf(Cbor.read(in, budget)))
                : new SetsStep.Content(list(MerkleSet.FANOUT, () -> MerkleSet.Hash.read(in)), List.of());
    }

    private static Value.Struct readSets(ByteReader in, ParseBudget budget) {
        if (Cbor.read(in, budget) instanceof Value.Struct sets
                && IntStream.range(0, sets.size()).allMatch(i -> sets.value(i) instanceof Value.Array)) {
            return sets;
        }
        throw new ProtocolException("SETS with values that are not an object of arrays");
    }

    private static List<Value> elementsOf(Value bucket) {
        if (bucket instanceof Value.Array(List<Value> values)) {
            return values;
        }
        throw new ProtocolException("SETS with a bucket that is not an array");
    }
}
