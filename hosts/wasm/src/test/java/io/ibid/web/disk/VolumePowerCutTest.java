package io.ibid.web.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.ByteWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random operations with I/O errors and a changing quota, and cuts the power within each write, resize and flush,
 * also of a recovery.
 */
@Tag("slow")
class VolumePowerCutTest {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 200 : 4;

    @Test
    void aPowerCutKeepsWhatWasForced() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            new Run(seed, List.of()).run();
        }
    }

    @Test
    void theTestNoticesMissingFlushes() {
        for (List<String> unflushed :
                List.of(List.of(HostFiles.PAGES), List.of(HostFiles.CATALOG_A, HostFiles.CATALOG_B))) {
            assertThatThrownBy(new Run(0, unflushed)::run).isInstanceOfAny(AssertionError.class, IbidException.class);
        }
    }

    private static final class Run {
        private static final byte[] ABSENT = new byte[0];

        private final int seed;
        private final Random random;
        private ModelFiles files = new ModelFiles();
        private Volume volume;

        /** For each name, the last durable content and all later ones. A file may have an unforced tail beyond them. */
        private final Map<String, List<byte[]>> versions = new TreeMap<>();

        Run(int seed, List<String> unflushed) {
            this.seed = seed;
            random = new Random(seed);
            for (int i = 0; i < 5; i++) {
                versions.put(
                        i + "-".repeat(2_000), new ArrayList<>(List.of(ABSENT))); // long names make the catalog wrap
            }
            volume = open();
            unflushed.forEach(name -> files.file(name).ignoresFlush = true);
        }

        private Volume open() {
            files.quotaBytes = 900_000;
            files.beforeChange = this::check;
            Volume opened = volumeOf(files);
            files.beforeChange = () -> {
                check();
                if (random.nextInt(40) == 0) {
                    throw new IOException("injected");
                }
            };
            return opened;
        }

        void run() throws IOException {
            int failures = 0;
            for (int step = 1; step <= 150; step++) {
                try {
                    step();
                } catch (IOException e) {
                    // An injected failure of a shared flush is also reported to the next force of each file in it.
                    assertThat(e.getMessage()).containsAnyOf("injected", "an earlier fsync failed", "the disk is full");
                    failures++;
                }
                if (step % 50 == 0) {
                    files = files.afterPowerCut(random);
                    volume = open();
                    for (String name : List.copyOf(versions.keySet())) {
                        versions.put(name, new ArrayList<>(List.of(read(volume, name))));
                    }
                }
            }
            assertThat(failures).isLessThan(100);
        }

        private void step() throws IOException {
            String name = List.copyOf(versions.keySet()).get(random.nextInt(versions.size()));
            List<byte[]> history = Objects.requireNonNull(versions.get(name));
            byte[] content = new byte[8 + random.nextInt(3 * Pages.BYTES)];
            random.nextBytes(content);
            switch (random.nextInt(9)) {
                case 0, 1, 2 -> {
                    try (VolumeFile file = volume.createTemporary()) {
                        file.write(0, content, content.length);
                        file.force();
                        history.add(content);
                        volume.rename(file, name);
                    }
                }
                case 3 -> {
                    history.add(ABSENT);
                    volume.delete(name);
                }
                case 4 -> append(name, history, content);
                case 5 -> files.quotaBytes = 250_000L + random.nextInt(600_000);
                case 6 -> {
                    volume.commit();
                    versions.values().forEach(Run::keepLast);
                }
                default -> {
                    volume.compact(3);
                    if (volume.pages.isCompact()) {
                        volume.pages.truncate(random.nextInt(4));
                        volume.pages.erase(2);
                    }
                }
            }
        }

        private void append(String name, List<byte[]> history, byte[] tail) throws IOException {
            byte[] head = history.getLast();
            if (head.length == volume.length(name)) {
                byte[] hole = new byte[random.nextInt(Pages.BYTES)];
                try (VolumeFile file = volume.open(name)) {
                    file.write((long) head.length + hole.length, tail, tail.length);
                    file.force();
                }
                history.add(new ByteWriter().bytes(head).bytes(hole).bytes(tail).toByteArray());
                keepLast(history);
            }
        }

        private static void keepLast(List<byte[]> history) {
            history.subList(0, history.size() - 1).clear();
        }

        private void check() throws IOException {
            Volume recovered = volumeOf(files.afterPowerCut(random));
            assertThat(recovered.damage()).as("seed %d", seed).isEmpty();
            for (Map.Entry<String, List<byte[]>> entry : versions.entrySet()) {
                byte[] found = read(recovered, entry.getKey());
                assertThat(entry.getValue().stream().anyMatch(version -> startsWith(found, version)))
                        .as("seed %d, file %c", seed, entry.getKey().charAt(0))
                        .isTrue();
            }
        }

        private static boolean startsWith(byte[] found, byte[] version) {
            int mismatch = Arrays.mismatch(found, version);
            return mismatch < 0 || (mismatch > 0 && mismatch == version.length);
        }

        private static Volume volumeOf(ModelFiles files) {
            try {
                return new Volume(files, () -> {});
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static byte[] read(Volume volume, String name) throws IOException {
            if (volume.length(name) < 0) {
                return ABSENT;
            }
            try (VolumeFile file = volume.open(name)) {
                byte[] content = new byte[(int) file.length()];
                file.read(0, content, content.length);
                return content;
            }
        }
    }
}
