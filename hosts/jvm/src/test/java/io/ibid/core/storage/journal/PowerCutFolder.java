package io.ibid.core.storage.journal;

import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A directory that can lose power. The seed then decides which of the sectors written since their file's last fsync
 * survive. A file may become shorter, and files that were created or deleted since the directory's last fsync may be
 * missing or reappear.
 */
final class PowerCutFolder implements Folder {

    static final int SECTOR_BYTES = 512;

    private final Random random;
    private final Map<String, Content> files = new TreeMap<>();
    private Map<String, Content> listed = new TreeMap<>();
    /** The free space. A write that exceeds it fails halfway. */
    long space = Long.MAX_VALUE;
    /** Thrown by the next write. */
    @Nullable
    Error sudden;

    /**
     * Whether the next fsync of a file fails. As on Linux, its sectors then count as clean although they are not on
     * disk.
     */
    boolean failsFsync;

    PowerCutFolder(Random random) {
        this.random = random;
    }

    /** A file's current content, and the part that is certain to be on disk. */
    static final class Content {
        byte[] now = new byte[0];
        byte[] certain = new byte[0];
        private final BitSet written = new BitSet();

        private void force() {
            certain = now.clone();
            written.clear();
        }

        private void losePower(Random random) {
            int luck = random.nextInt(4);
            byte[] left = random.nextBoolean()
                    ? now.clone()
                    : Arrays.copyOf(now, between(random, certain.length, now.length));
            for (int sector = written.nextSetBit(0); sector >= 0; sector = written.nextSetBit(sector + 1)) {
                boolean isLost = luck == 0 || luck > 1 && random.nextInt(luck == 2 ? 2 : 8) == 0;
                for (int i = sector * SECTOR_BYTES;
                        isLost && i < Math.min(left.length, (sector + 1) * SECTOR_BYTES);
                        i++) {
                    left[i] = i < certain.length ? certain[i] : 0;
                }
            }
            now = left;
            force();
        }

        private static int between(Random random, int from, int to) {
            return from + random.nextInt(to - from + 1);
        }
    }

    void losePower() {
        Map<String, Content> left = new TreeMap<>();
        for (Map<String, Content> known : List.of(files, listed)) {
            known.forEach((name, content) -> {
                boolean isCertain = files.get(name) == content && listed.get(name) == content;
                if (isCertain || !left.containsKey(name) && random.nextBoolean()) {
                    left.put(name, content);
                }
            });
        }
        left.values().forEach(content -> content.losePower(random));
        files.clear();
        files.putAll(left);
        listed = left;
        space = Long.MAX_VALUE;
        failsFsync = false;
    }

    Content content(String name) {
        return files.get(name);
    }

    @Override
    public List<String> names() {
        return new ArrayList<>(files.keySet());
    }

    @Override
    public void delete(String name) {
        files.remove(name);
    }

    @Override
    public void force() {
        listed = new TreeMap<>(files);
    }

    /** Reports space that the folder may not have, as a disk with quotas does. */
    @Override
    public long freeBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public String toString() {
        return "folder";
    }

    @Override
    public OpenFile open(String name) {
        Content content = files.computeIfAbsent(name, made -> new Content());
        return new OpenFile() {
            @Override
            public long length() {
                return content.now.length;
            }

            @Override
            public int read(long position, byte[] into, int wanted) {
                int length = Math.clamp(content.now.length - position, 0, wanted);
                System.arraycopy(content.now, (int) Math.min(position, content.now.length), into, 0, length);
                return length;
            }

            @Override
            public void write(long position, byte[] from, int length) throws IOException {
                Error error = sudden;
                sudden = null;
                if (error != null) {
                    throw error;
                }
                int fitting = (int) Math.min(length, space / SECTOR_BYTES * SECTOR_BYTES);
                space -= fitting;
                int end = (int) position + fitting;
                content.now = Arrays.copyOf(content.now, Math.max(content.now.length, end));
                System.arraycopy(from, 0, content.now, (int) position, fitting);
                content.written.set((int) position / SECTOR_BYTES, (end + SECTOR_BYTES - 1) / SECTOR_BYTES);
                if (fitting < length) {
                    throw new IOException("no space");
                }
            }

            @Override
            public void force() throws IOException {
                if (failsFsync) {
                    failsFsync = false;
                    content.now = Arrays.copyOf(content.certain, content.now.length);
                    throw new IOException("input/output error");
                }
                content.force();
            }

            @Override
            public void close() {}
        };
    }
}
