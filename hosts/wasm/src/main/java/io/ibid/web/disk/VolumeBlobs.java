package io.ibid.web.disk;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.runtime.encryption.BlobFiles;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores each blob as one file of the volume, which is named {@code NAME} when it is finished and {@code NAME.fetch}
 * during a download.
 */
final class VolumeBlobs implements BlobFiles {
    private static final Logger LOG = Logs.of(VolumeBlobs.class);
    static final String PREFIX = "blobs/";
    private static final String PARTIAL = ".fetch";
    private static final int CHECKS_PER_STEP = 100;

    private final VolumeSpace space;
    private final Volume volume;
    private final Timers timers;

    /** The files that {@link #retain} has yet to check. Checking thousands at once would delay the first query. */
    private final Set<String> unchecked = new LinkedHashSet<>();

    private Predicate<String> isKept = file -> true;

    VolumeBlobs(VolumeSpace space, Timers timers) {
        this.space = space;
        this.volume = space.volume;
        this.timers = timers;
    }

    /** Checks each file before its first use, or else in the background. */
    @Override
    public void retain(Predicate<String> isFinished, Predicate<String> isPartial) {
        isKept = file -> (file.endsWith(PARTIAL) ? isPartial : isFinished).test(file.replace(PARTIAL, ""));
        unchecked.addAll(volume.names(PREFIX));
        scheduleChecks(DiskThreshold.RECLAIM_DELAY_MS.value());
    }

    private void scheduleChecks(long delayMs) {
        if (!unchecked.isEmpty()) {
            timers.after(delayMs, this::checkSome);
        }
    }

    private void checkSome() {
        try {
            for (int i = 0; i < CHECKS_PER_STEP && !unchecked.isEmpty(); i++) {
                checkedName(unchecked.iterator().next());
            }
            scheduleChecks(0);
        } catch (IbidException e) {
            LOG.warn("Deleting unused attachment files failed, and is left to the next opening: {}", e.getMessage());
        }
    }

    private String checkedName(String file) {
        if (unchecked.remove(file) && !isKept.test(file)) {
            volume.delete(PREFIX + file);
        }
        return PREFIX + file;
    }

    void stop() {
        unchecked.clear();
    }

    @Override
    public List<String> names() {
        return volume.names(PREFIX).stream()
                .map(file -> file.replace(PARTIAL, ""))
                .toList();
    }

    @Override
    public String describe(String name) {
        return volume.path + "/" + HostFiles.PAGES;
    }

    @Override
    public NewFile append() {
        return new Upload(volume.createTemporary());
    }

    @Override
    public @Nullable Reading open(String name) {
        return length(name) < 0 ? null : new Blob(volume.open(PREFIX + name));
    }

    @Override
    public long length(String name) {
        return volume.length(checkedName(name));
    }

    @Override
    public void delete(String name) {
        volume.delete(PREFIX + name);
        volume.delete(PREFIX + name + PARTIAL);
    }

    @Override
    public Partial partial(String name) {
        return new Download(name, volume.open(checkedName(name + PARTIAL)));
    }

    private class Blob implements Reading {
        final VolumeFile file;

        Blob(VolumeFile file) {
            this.file = file;
        }

        @Override
        public int read(long position, byte[] into, int at, int length) {
            try {
                return file.read(position, into, at, length);
            } catch (IOException e) {
                throw Failures.of("read an attachment", volume.path, e);
            }
        }

        void put(long position, byte[] bytes, int offset, int length) {
            try {
                if (!space.fits(Math.max(0, position + length - file.length()))) {
                    throw Failures.full();
                }
                file.write(position, bytes, offset, length);
            } catch (IOException e) {
                throw Failures.of("write an attachment", volume.path, e);
            }
        }

        void force() {
            try {
                file.force();
            } catch (IOException e) {
                throw Failures.of("fsync an attachment", volume.path, e);
            }
        }

        void publish(String name) {
            force(); // first, so that a failure leaves an earlier file of this name intact
            volume.rename(file, checkedName(name));
            force();
            close();
        }

        @Override
        public void close() {
            file.close();
        }
    }

    private final class Upload extends Blob implements NewFile {
        Upload(VolumeFile file) {
            super(file);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            put(file.length(), bytes, offset, length);
        }

        @Override
        public void writeAt(long position, byte[] bytes, int offset, int length) {
            put(position, bytes, offset, length);
        }

        @Override
        public void finish(String name) {
            publish(name);
        }
    }

    private final class Download extends Blob implements Partial {
        private final String name;

        Download(String name, VolumeFile file) {
            super(file);
            this.name = name;
        }

        @Override
        public int read(long position, byte[] into, int at, int length) {
            try (Reading finished = file.isClosed() ? open(name) : null) {
                return finished == null
                        ? super.read(position, into, at, length)
                        : finished.read(position, into, at, length);
            }
        }

        @Override
        public long length() {
            return file.length();
        }

        @Override
        public void write(long position, byte[] bytes, int offset, int length) {
            put(position, bytes, offset, length);
        }

        @Override
        public void sync() {
            force();
        }

        @Override
        public void finish() {
            publish(name);
        }
    }
}
