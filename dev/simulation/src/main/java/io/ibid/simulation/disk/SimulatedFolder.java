package io.ibid.simulation.disk;

import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A folder in memory that can lose power, fill up, fail and be damaged. It also enforces what a browser demands: a file
 * is not opened twice, nor deleted while it is open. Thread-safe.
 */
public final class SimulatedFolder implements Folder {
    public static final int SECTOR_BYTES = SimulatedFile.SECTOR_BYTES;

    /** The calls that change the disk. */
    public enum Operation {
        WRITE,
        FSYNC,
        DELETE,
        FSYNC_FOLDER
    }

    /** Sees each operation before it happens. */
    public interface Hook {
        /**
         * Returns false to skip the operation silently.
         *
         * @throws IOException to make it fail; a write then takes effect in part
         */
        boolean before(Operation operation, String file) throws IOException;
    }

    /** Sees each read before it happens. */
    public interface ReadHook {
        /**
         * Returns false to hide the {@linkplain #flip flipped bits} from this read.
         *
         * @throws IOException to make it fail
         */
        boolean before(String file) throws IOException;
    }

    private final SortedMap<String, SimulatedFile> files = new TreeMap<>();
    private final SortedMap<String, SimulatedFile> durableFiles = new TreeMap<>();
    private final Set<String> open = new TreeSet<>();
    private Hook hook = (operation, file) -> true;
    private ReadHook readHook = file -> true;
    private long capacityBytes = Long.MAX_VALUE;
    private long writtenBytes;

    public synchronized void setHook(Hook hook) {
        this.hook = hook;
    }

    public synchronized void setReadHook(ReadHook hook) {
        readHook = hook;
    }

    public synchronized void setCapacity(long bytes) {
        capacityBytes = bytes;
    }

    /**
     * Returns the folder that a power cut would leave now. Each creation and deletion since the folder's last fsync may
     * be lost.
     */
    public synchronized SimulatedFolder afterPowerCut(Random random) {
        return afterPowerCut(random, false);
    }

    /**
     * Like {@link #afterPowerCut}, on a disk that does not write sectors atomically. Half of the time, one sector is
     * torn in each file with unsynced writes.
     */
    public synchronized SimulatedFolder afterTearingPowerCut(Random random) {
        return afterPowerCut(random, random.nextBoolean());
    }

    private SimulatedFolder afterPowerCut(Random random, boolean tears) {
        SimulatedFolder left = new SimulatedFolder();
        Set<String> names = new TreeSet<>(files.keySet());
        names.addAll(durableFiles.keySet());
        for (String name : names) {
            SimulatedFile file = (random.nextBoolean() ? files : durableFiles).get(name);
            if (file != null) {
                left.files.put(name, file.afterPowerCut(random, tears));
            }
        }
        left.durableFiles.putAll(left.files);
        return left;
    }

    /**
     * Returns the folder that the next process would find if this one were killed now. It has all writes, but the
     * unsynced ones are still not durable.
     */
    public synchronized SimulatedFolder afterKill() {
        SimulatedFolder left = new SimulatedFolder();
        files.forEach((name, file) -> left.files.put(name, file.copy()));
        durableFiles.forEach(
                (name, file) -> left.durableFiles.put(name, file.equals(files.get(name)) ? left.file(name) : file));
        return left;
    }

    private SimulatedFile file(String name) {
        return Objects.requireNonNull(files.get(name), name);
    }

    public synchronized byte[] content(String name) {
        byte[] content = new byte[file(name).length()];
        file(name).read(0, content, content.length);
        return content;
    }

    /** Replaces a closed file. */
    public synchronized void setContent(String name, byte[] content) {
        files.put(name, new SimulatedFile());
        file(name).write(0, content, content.length);
    }

    /** Flips a stored bit of a file, which may be open. It stays so until that byte is written again. */
    public synchronized void flip(String name, int position, int bit) {
        file(name).flip(position, bit);
    }

    /** The position of the file's first flipped bit; -1 if there is none. */
    public synchronized int firstFlip(String name) {
        return file(name).firstFlip();
    }

    public synchronized boolean isDamaged() {
        return files.values().stream().anyMatch(file -> file.firstFlip() >= 0);
    }

    /** The file's length at its last fsync. */
    public synchronized int durableBytes(String name) {
        return file(name).durableLength();
    }

    /** Fsyncs the files whose names match, without calling the hook. */
    public synchronized void forceFiles(Predicate<String> names) {
        files.keySet().stream().filter(names).forEach(name -> file(name).force());
    }

    public synchronized long usedBytes() {
        return files.values().stream().mapToLong(SimulatedFile::length).sum();
    }

    public synchronized long writtenBytes() {
        return writtenBytes;
    }

    public synchronized int openFiles() {
        return open.size();
    }

    @Override
    public synchronized List<String> names() {
        return new ArrayList<>(files.keySet());
    }

    @Override
    public synchronized OpenFile open(String name) {
        if (!open.add(name)) {
            throw new AssertionError(name + " is opened twice");
        }
        return new Handle(name, files.computeIfAbsent(name, absent -> new SimulatedFile()));
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        if (open.contains(name)) {
            throw new AssertionError(name + " is deleted while it is open");
        }
        if (hook.before(Operation.DELETE, name)) {
            files.remove(name);
        }
    }

    @Override
    public synchronized void force() throws IOException {
        if (hook.before(Operation.FSYNC_FOLDER, "")) {
            durableFiles.clear();
            durableFiles.putAll(files);
        }
    }

    @Override
    public synchronized long freeBytes() {
        return capacityBytes == Long.MAX_VALUE ? capacityBytes : Math.max(0, capacityBytes - usedBytes());
    }

    @Override
    public String toString() {
        return "simulated";
    }

    private final class Handle implements OpenFile {
        private final String name;
        private final SimulatedFile file;
        private boolean isClosed;

        Handle(String name, SimulatedFile file) {
            this.name = name;
            this.file = file;
        }

        @Override
        public int read(long position, byte[] into, int length) throws IOException {
            synchronized (SimulatedFolder.this) {
                checkOpen();
                boolean showsFlips = readHook.before(name);
                int count = file.read(position, into, length);
                if (showsFlips) {
                    file.showFlips(position, into, count);
                }
                return count;
            }
        }

        @Override
        public void write(long position, byte[] from, int length) throws IOException {
            synchronized (SimulatedFolder.this) {
                checkOpen();
                if (position + length - file.length() > freeBytes()) {
                    throw new IOException("no space left on device");
                }
                int count = length / 2 / SimulatedFile.SECTOR_BYTES * SimulatedFile.SECTOR_BYTES;
                try {
                    count = hook.before(Operation.WRITE, name) ? length : 0;
                } finally {
                    file.write(Math.toIntExact(position), from, count);
                    writtenBytes += count;
                }
            }
        }

        @Override
        public long length() {
            synchronized (SimulatedFolder.this) {
                return file.length();
            }
        }

        @Override
        public void force() throws IOException {
            synchronized (SimulatedFolder.this) {
                checkOpen();
                try {
                    if (hook.before(Operation.FSYNC, name)) {
                        file.force();
                    }
                } catch (IOException failure) {
                    file.failForce();
                    throw failure;
                }
            }
        }

        private void checkOpen() throws IOException {
            if (isClosed) {
                throw new IOException(name + " is closed");
            }
        }

        @Override
        public void close() {
            synchronized (SimulatedFolder.this) {
                if (!isClosed) {
                    open.remove(name);
                }
                isClosed = true;
            }
        }
    }
}
