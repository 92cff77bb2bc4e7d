package io.ibid.core.query.execution;

import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The ids that a statement has written. Its documents spill to disk when they become many, so this list limits how many
 * documents one DELETE can remove. An id takes a hundred bytes as a value, so all but the last few are packed with
 * prefix compression. The statement fills the list, and afterwards any thread may read it.
 */
final class WrittenIds extends AbstractList<Value> {
    private final int perBlock = QueryThreshold.PACKED_WRITTEN_IDS.intValue();

    private final List<byte[]> blocks = new ArrayList<>();
    private final List<Value> latest = new ArrayList<>();
    private volatile @Nullable Unpacked lastRead;

    private record Unpacked(int block, List<Value> ids) {}

    /** Appends an id, and returns the number of bytes by which the packed blocks have grown. */
    int append(Value id) {
        latest.add(id);
        if (!QueryThreshold.PACKED_WRITTEN_IDS.observe(latest.size() >= perBlock)) {
            return 0;
        }
        blocks.add(pack(latest));
        latest.clear();
        return blocks.getLast().length;
    }

    @Override
    public int size() {
        return blocks.size() * perBlock + latest.size();
    }

    @Override
    public Value get(int index) {
        int block = Objects.checkIndex(index, size()) / perBlock;
        if (block == blocks.size()) {
            return latest.get(index % perBlock);
        }
        Unpacked unpacked = lastRead;
        if (unpacked == null || unpacked.block != block) {
            unpacked = new Unpacked(block, unpack(blocks.get(block)));
            lastRead = unpacked;
        }
        return unpacked.ids.get(index % perBlock);
    }

    private static byte[] pack(List<Value> ids) {
        ByteWriter out = new ByteWriter();
        byte[] before = {};
        for (Value id : ids) {
            byte[] bytes = Cbor.encode(id);
            int shared = Math.max(0, Arrays.mismatch(before, bytes));
            out.varint(shared).blob(Arrays.copyOfRange(bytes, shared, bytes.length));
            before = bytes;
        }
        return out.toByteArray();
    }

    private List<Value> unpack(byte[] block) {
        List<Value> ids = new ArrayList<>(perBlock);
        ByteReader in = new ByteReader(block);
        ByteWriter id = new ByteWriter();
        while (in.remaining() > 0) {
            ids.add(Cbor.decode(
                    id.truncate(in.varint(id.size())).bytes(in.blob()).toByteArray()));
        }
        return ids;
    }
}
