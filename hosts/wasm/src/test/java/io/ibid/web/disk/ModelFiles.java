package io.ibid.web.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ibid.core.store.image.Residence;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** The host's files in memory, with a quota, failures and power cuts. */
public final class ModelFiles implements HostFiles {
    private static final int SECTOR_BYTES = 512;

    interface Hook {
        void run() throws IOException;
    }

    private final Map<String, ModelFile> files = new TreeMap<>();
    public long quotaBytes = Long.MAX_VALUE;

    /** Runs before each write, resize and flush, and may fail it. */
    Hook beforeChange = () -> {};

    int flushes;

    /** Counts down, and fails the read at 0. */
    int readsUntilFailure = -1;

    @Override
    public ModelFile file(String name) {
        return files.computeIfAbsent(name, unused -> new ModelFile());
    }

    @Override
    public String path() {
        return "model";
    }

    @Override
    public String kind() {
        return "files";
    }

    @Override
    public Residence residence() {
        return Residence.UNKNOWN;
    }

    public long usedBytes() {
        return files.values().stream().mapToLong(ModelFile::length).sum();
    }

    /** Returns the files that the next process would find if the power failed now. These files are not affected. */
    public ModelFiles afterPowerCut(Random random) {
        ModelFiles next = new ModelFiles();
        files.forEach((name, file) -> next.file(name).set(file.afterPowerCut(random)));
        return next;
    }

    /** Returns the files that the next process would find after a kill, which loses no written data. */
    public ModelFiles afterKill() {
        ModelFiles next = new ModelFiles();
        files.forEach((name, file) -> next.file(name).set(file.cached.clone()));
        return next;
    }

    boolean contains(String text) {
        return files.values().stream().anyMatch(file -> new String(file.cached, ISO_8859_1).contains(text));
    }

    /** One file, as the system's cache and as the disk have it. */
    public final class ModelFile implements HostFile {
        byte[] cached = new byte[0];
        boolean ignoresFlush;
        private byte[] durable = new byte[0];
        private final BitSet dirty = new BitSet();

        void set(byte[] content) {
            cached = content;
            durable = content.clone();
        }

        private byte[] afterPowerCut(Random random) {
            byte[] kept = Arrays.copyOf(durable, random.nextBoolean() ? durable.length : cached.length);
            int halves = random.nextInt(3);
            dirty.stream().filter(sector -> random.nextInt(2) < halves).forEach(sector -> copy(sector, kept));
            return kept;
        }

        private void copy(int sector, byte[] target) {
            int start = sector * SECTOR_BYTES;
            int count = Math.min(SECTOR_BYTES, Math.min(cached.length, target.length) - start);
            if (count > 0) {
                System.arraycopy(cached, start, target, start, count);
            }
        }

        @Override
        public long length() {
            return cached.length;
        }

        @Override
        public boolean resize(long length) throws IOException {
            beforeChange.run();
            if (length > cached.length && usedBytes() + length - cached.length > quotaBytes) {
                return false;
            }
            cached = Arrays.copyOf(cached, (int) length);
            return true;
        }

        @Override
        public void read(long position, byte[] into, int offset, int length) throws IOException {
            if (readsUntilFailure-- == 0) {
                throw new IOException("EIO");
            }
            System.arraycopy(cached, (int) position, into, offset, length);
        }

        @Override
        public void write(long position, byte[] from, int offset, int length) throws IOException {
            dirty.set((int) position / SECTOR_BYTES, Math.ceilDiv((int) position + length, SECTOR_BYTES));
            long tornAt = (position + length / 2) / SECTOR_BYTES * SECTOR_BYTES; // a sector is atomic, see OpenFile
            System.arraycopy(from, offset, cached, (int) position, (int) Math.max(0, tornAt - position));
            beforeChange.run();
            System.arraycopy(from, offset, cached, (int) position, length);
        }

        /** As on Linux, a failed flush forgets which sectors it has not written. */
        @Override
        public void flush() throws IOException {
            flushes++;
            if (ignoresFlush) {
                return;
            }
            try {
                beforeChange.run();
                resizeDurable();
                dirty.stream().forEach(sector -> copy(sector, durable));
            } finally {
                dirty.clear();
            }
        }

        private void resizeDurable() {
            if (durable.length != cached.length) {
                durable = Arrays.copyOf(durable, cached.length);
            }
        }
    }
}
