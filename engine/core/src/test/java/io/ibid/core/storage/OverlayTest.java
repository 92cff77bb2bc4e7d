package io.ibid.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class OverlayTest {
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void it_shows_what_a_storage_with_all_batches_shows_however_many_of_them_the_base_has() {
        for (int round = 0; round < 200; round++) {
            MemoryStorage base = new MemoryStorage();
            base.write(batch());
            MemoryStorage all = base.fork();
            Overlay overlay = Overlay.EMPTY;
            int applied = random.nextInt(4);
            for (int i = 0; i < 3; i++) {
                Batch batch = batch();
                overlay = overlay.with(batch);
                all.write(batch);
                if (i < applied) {
                    base.write(batch);
                }
            }
            try (Snapshot actual = overlay.over(base.snapshot());
                    Snapshot expected = all.snapshot()) {
                List<byte[]> keys = List.of(key(), key(), key());
                assertThat(actual.getAll(keys)).containsExactlyElementsOf(expected.getAll(keys));
                assertThat(actual.get(keys.getFirst())).isEqualTo(expected.get(keys.getFirst()));
                compareScans(actual, expected);
            }
            base.close(); // fails if the overlay has left its base open
        }
    }

    private void compareScans(Snapshot actual, Snapshot expected) {
        byte[] from = random.nextBoolean() ? new byte[0] : key();
        byte[] to = random.nextBoolean() ? null : key();
        boolean reverse = random.nextBoolean();
        try (Cursor got = actual.scan(from, to, reverse);
                Cursor wanted = expected.scan(from, to, reverse)) {
            for (int step = 0; step < 40; step++) {
                if (random.nextInt(10) == 0) {
                    byte[] key = key();
                    got.seek(key);
                    wanted.seek(key);
                }
                byte[] key = wanted.nextKey();
                assertThat(got.nextKey()).isEqualTo(key);
                if (key != null) {
                    assertThat(got.value()).isEqualTo(wanted.value());
                }
            }
        }
    }

    @Test
    void a_shared_base_outlives_the_view() {
        try (Snapshot base = new MemoryStorage().snapshot()) {
            Snapshot view = Overlay.EMPTY.overShared(base);
            view.close();
            assertThatThrownBy(() -> view.get(key())).isInstanceOf(IbidException.class);
            assertThat(base.get(key())).isNull();
        }
    }

    private Batch batch() {
        Batch batch = new Batch();
        for (int i = random.nextInt(20); i > 0; i--) {
            if (random.nextInt(3) == 0) {
                batch.remove(key());
            } else {
                batch.put(key(), random.nextInt(4) == 0 ? new byte[0] : key());
            }
        }
        return batch;
    }

    private byte[] key() {
        return new byte[] {(byte) (8 * random.nextInt(32))};
    }
}
