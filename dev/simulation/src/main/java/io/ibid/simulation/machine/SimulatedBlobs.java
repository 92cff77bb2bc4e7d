package io.ibid.simulation.machine;

import io.ibid.core.crdt.Reading;
import io.ibid.core.env.Blobs;
import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.simulation.disk.SimulatedFolder;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The blob files of one device, which outlive its processes. A power cut loses or tears the writes to a partial file
 * since its last fsync.
 */
public final class SimulatedBlobs implements Blobs {
    private final SortedMap<String, byte[]> finished = new TreeMap<>();
    private final SortedMap<String, PartialFile> partials = new TreeMap<>();
    private final SortedSet<String> everDamaged = new TreeSet<>();
    private final Random random = new Random(1);
    private boolean full;
    private FileDisk.@Nullable TransientFault fault;
    private final SortedSet<String> remote = new TreeSet<>();
    private final List<Runnable> heldTransfers = new ArrayList<>();
    private boolean isSilent;
    private boolean keepsFiles = true;

    /** Sets whether the disk is full, so that all writes fail. */
    public void fill(boolean isFull) {
        full = isFull;
    }

    /**
     * Starts a transient fault, which replaces the current one. As on a {@link FileDisk}, some calls then fail, or all
     * that need space.
     */
    public void begin(FileDisk.TransientFault next) {
        fault = next;
        full = next == FileDisk.TransientFault.FULL;
    }

    public void repair() {
        fault = null;
        full = false;
    }

    /** Flips a bit in a random finished file, and returns its name; null if there is none. */
    public @Nullable String damage() {
        if (finished.isEmpty()) {
            return null;
        }
        String name = List.copyOf(finished.keySet()).get(random.nextInt(finished.size()));
        byte[] bytes = Objects.requireNonNull(finished.get(name)).clone();
        bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        finished.put(name, bytes);
        everDamaged.add(name);
        return name;
    }

    public boolean wasDamaged(String name) {
        return everDamaged.contains(name);
    }

    /** Returns the bytes of a finished file without injecting a fault, or null if there is no such file. */
    public byte @Nullable [] content(String name) {
        return finished.get(name);
    }

    private void failSometimes(FileDisk.TransientFault cause) {
        if (fault == cause && random.nextInt(FileDisk.FAILING_ONE_IN) == 0) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Input/output error");
        }
    }

    /** With false, no blob can be fetched into a file, as in a cluster without an object store. */
    public void keepFiles(boolean keeps) {
        keepsFiles = keeps;
    }

    /** Sets whether the object store is unresponsive. Transfers that need it are held back until it responds again. */
    public void silenceObjectStore(boolean silent) {
        isSilent = silent;
        if (!silent) {
            List<Runnable> waiting = List.copyOf(heldTransfers);
            heldTransfers.clear();
            waiting.forEach(Runnable::run);
        }
    }

    Offload transfers(Offload threads) {
        return (work, done) -> {
            if (isSilent) {
                heldTransfers.add(() -> threads.run(work, done));
            } else {
                threads.run(work, done);
            }
        };
    }

    /** Leaves the file only in the object store until it is opened, as on a new leader. */
    public void dropLocalCopy(String name) {
        remote.add(name);
    }

    @Override
    public boolean isLocal(String name) {
        return !remote.contains(name);
    }

    public SortedSet<String> names() {
        return new TreeSet<>(finished.keySet());
    }

    /** Returns a backup, which has the finished files. */
    public SimulatedBlobs copy() {
        SimulatedBlobs copy = new SimulatedBlobs();
        copy.finished.putAll(finished);
        copy.everDamaged.addAll(everDamaged);
        return copy;
    }

    void died(boolean isPowerCut) {
        if (isPowerCut) {
            partials.values().forEach(PartialFile::cutPower);
        }
    }

    private void beforeWrite() {
        failSometimes(FileDisk.TransientFault.WRITE_ERRORS);
        if (full) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "No space left on device");
        }
    }

    @Override
    public Writing append() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        return new Writing() {
            @Override
            public void write(byte[] more, int offset, int length) {
                beforeWrite();
                bytes.write(more, offset, length);
            }

            @Override
            public void finish(String name) {
                beforeWrite();
                finished.put(name, bytes.toByteArray());
            }

            @Override
            public void close() {
                bytes.reset();
            }
        };
    }

    @Override
    public @Nullable Reading open(String name) {
        remote.remove(name);
        byte[] bytes = finished.get(name);
        return bytes == null ? null : new FinishedFile(bytes);
    }

    private final class FinishedFile implements Reading {
        private final byte[] bytes;

        FinishedFile(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public int read(long position, byte[] into, int at, int length) {
            return copy(bytes, position, into, at, length);
        }

        @Override
        public void close() {
            // There is nothing to release.
        }
    }

    private int copy(byte[] bytes, long offset, byte[] into, int at, int length) {
        failSometimes(FileDisk.TransientFault.READ_ERRORS);
        int count = (int) Math.clamp(bytes.length - offset, 0L, (long) length);
        System.arraycopy(bytes, (int) Math.min(offset, bytes.length), into, at, count);
        return count;
    }

    @Override
    public long length(String name) {
        byte[] bytes = finished.get(name);
        return bytes == null ? -1 : bytes.length;
    }

    @Override
    public void delete(String name) {
        finished.remove(name);
        partials.remove(name);
    }

    @Override
    public Partial partial(String name) {
        if (!keepsFiles) {
            throw new IbidException(ErrorCode.VALIDATION, "this server keeps no files");
        }
        return partials.computeIfAbsent(name, PartialFile::new);
    }

    @Override
    public void retain(Predicate<String> isFinished, Predicate<String> isPartial) {
        finished.keySet().removeIf(isFinished.negate());
        partials.keySet().removeIf(isPartial.negate());
    }

    private final class PartialFile implements Partial {
        private final String name;
        private byte[] bytes = new byte[0];
        private byte[] synced = new byte[0];

        PartialFile(String name) {
            this.name = name;
        }

        /**
         * Simulates a power cut. The file has its old or its new length, and each changed sector is old, new, or partly
         * new.
         */
        void cutPower() {
            byte[] left = Arrays.copyOf(synced, random.nextBoolean() ? synced.length : bytes.length);
            for (int at = 0; at < left.length; at += SimulatedFolder.SECTOR_BYTES) {
                int sectorBytes = Math.min(SimulatedFolder.SECTOR_BYTES, left.length - at);
                int written = random.nextBoolean() ? random.nextInt(2) * sectorBytes : random.nextInt(sectorBytes);
                System.arraycopy(bytes, at, left, at, written);
            }
            bytes = left;
            synced = left.clone();
        }

        @Override
        public long length() {
            return bytes.length;
        }

        @Override
        public void write(long position, byte[] more, int offset, int length) {
            beforeWrite();
            int end = (int) position + length;
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length, end));
            System.arraycopy(more, offset, bytes, (int) position, length);
        }

        @Override
        public int read(long position, byte[] into, int at, int length) {
            return copy(bytes, position, into, at, length);
        }

        @Override
        public void sync() {
            beforeWrite();
            synced = bytes.clone();
        }

        @Override
        public void finish() {
            sync();
            partials.remove(name);
            finished.put(name, bytes);
        }

        @Override
        public void close() {
            // The written bytes stay in the partial file.
        }
    }
}
