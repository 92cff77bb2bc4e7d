package io.ibid.core.sync.receive;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.SavedSegment;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The rows of a device that has staged a car and a tombstone. They are a stored format, and never change. */
class SavedSegmentTest {
    private static final String SEGMENT = "00" + "bd7475cd472ee712bf8fd3f6453a88e9" + "02" + "00".repeat(32) + "000161";
    private static final String BLOCK =
            "0001046361727301010105636f6c6f7201017a5a15aa676a1173489ef4561ba33184818080e08d84ddcb01020e000261"
                    + "61000100010100637265642600026162000001017a5a15aa676a1173489ef4561ba33184808088e08d84ddcb010101000000";

    @Test
    void recorded_rows_are_read() {
        HexFormat hex = HexFormat.of();
        SavedSegment segment = SavedSegment.read(hex.parseHex("41030000000000000001"), hex.parseHex(SEGMENT));
        Batch batch = new Batch();
        batch.put(hex.parseHex("4104000000000000000100000000"), hex.parseHex(BLOCK));
        MemoryStorage storage = new MemoryStorage();
        storage.write(batch);
        try (Snapshot snapshot = storage.snapshot()) {
            byte[] bytes = SavedSegment.readBlock(snapshot, segment.id(), segment.blocks() - 1);
            assertThat(bytes).hasSize((int) segment.bytes());
            StagedBlock block = new StagedBlock(bytes);
            DocumentKey car = new DocumentKey("cars", DocumentId.of(Value.of("a")));
            assertThat(block.get(0).key()).isEqualTo(car);
            assertThat(block.get(0).plain().toRecord(car).row().field(Path.of("color")))
                    .isEqualTo(Value.of("red"));
            assertThat(block.get(1).delta().isTombstone()).isTrue();
        }
    }
}
