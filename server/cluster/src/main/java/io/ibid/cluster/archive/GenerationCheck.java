package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.ReadAhead;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.FileOperations;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.server.backup.BackupFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and decodes the base and all segments of one generation, and keeps the outcome. Confined to one thread. */
final class GenerationCheck {
    private static final int BLOCK_BYTES = 1 << 20;

    /** A damaged or missing object, and the first write whose state depends on it. */
    record Fault(long write, String problem) {}

    /** The write of a fault on which no state depends. */
    static final long UNUSED = -1;

    private final DatabaseFiles files;
    private final Generation generation;
    private final RestoreListener listener;
    private final List<Fault> faults = new ArrayList<>();

    private boolean hasIntactBase;

    /** The last state that the segments reach without a fault. */
    private Stamp reached;

    GenerationCheck(DatabaseFiles files, Generation generation, RestoreListener listener) {
        this.files = files;
        this.generation = generation;
        this.listener = listener;
        this.reached = generation.start().stamp();
    }

    Generation generation() {
        return generation;
    }

    List<Fault> faults() {
        return faults;
    }

    boolean hasIntactBase() {
        return hasIntactBase;
    }

    Stamp reached() {
        return reached;
    }

    /** Reads the base, unless the descriptor says that its upload has not ended. */
    void readBase(Path download, @Nullable EncryptionKey key) throws IOException {
        if (!generation.hasBase()) {
            return;
        }
        try {
            SealedFiles.Listed base = ChainCheck.baseOf(files, generation);
            download(base, download);
            requireChecksum(base, download, key);
            hasIntactBase = true;
        } catch (IbidException e) {
            faults.add(new Fault(generation.start().write(), ChainCheck.damageIn(e)));
        } finally {
            FileOperations.delete(download);
        }
    }

    private void download(SealedFiles.Listed base, Path file) throws IOException {
        try (ReadAhead parts = new ReadAhead(files.files(), List.of(base).iterator());
                InputStream in = parts.next();
                OutputStream out = Files.newOutputStream(file)) {
            byte[] block = new byte[BLOCK_BYTES];
            long done = 0;
            for (int count; (count = in.read(block)) >= 0; done += count) {
                out.write(block, 0, count);
                listener.onProgress(files.id(), RestoreListener.Step.DOWNLOAD, done, base.bytes());
            }
        }
    }

    private static void requireChecksum(SealedFiles.Listed base, Path file, @Nullable EncryptionKey key)
            throws IOException {
        try {
            BackupFile.open(file, key).close();
        } catch (IbidException e) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT, "the base " + base.name() + " cannot be used: " + e.getMessage(), e);
        }
    }

    /** Reads the segments up to a write. A running server may have added later ones since the survey. */
    void readSegments(long last) {
        List<Segment> segments = new ArrayList<>();
        Segment.forEachAfter(files, generation.id(), 0, segments::add);
        segments.removeIf(segment -> segment.first() > last);
        segments.sort(Comparator.comparingLong(Segment::first));
        long start = generation.start().write();
        long next = start + 1;
        try (ReadAhead downloads = new ReadAhead(
                files.files(), segments.stream().map(Segment::file).iterator())) {
            for (int i = 0; i < segments.size(); i++) {
                Segment segment = segments.get(i);
                if (segment.first() > next) {
                    onMissing(next);
                }
                boolean hasTwin = segment.first() < next
                        || (i + 1 < segments.size() && segments.get(i + 1).first() == segment.first());
                read(segment, downloads.next(), hasTwin);
                next = Math.max(next, segment.last() + 1);
                listener.onProgress(files.id(), RestoreListener.Step.VERIFY, i + 1, segments.size());
            }
        }
        if (next <= last) {
            onMissing(next);
        }
    }

    private void onMissing(long write) {
        faults.add(new Fault(write, ChainCheck.damageIn(Segment.missing(files, generation.id(), write))));
    }

    /** @param hasTwin whether the segment was uploaded twice, so that a restore may take the other copy */
    private void read(Segment segment, InputStream content, boolean hasTwin) {
        boolean isUsed =
                !hasTwin || segment.equals(Segment.list(files, generation.id()).get(segment.first()));
        SegmentReader reader =
                new SegmentReader(segment, content, reached.position().commit(), null);
        long write = segment.first();
        try {
            for (; reader.hasNext(); write++) {
                Stamp state = reader.next(operation -> {});
                if (isUsed && state.write() == reached.write() + 1) {
                    reached = state;
                }
            }
        } catch (IbidException e) {
            faults.add(new Fault(isUsed ? write : UNUSED, ChainCheck.damageIn(e)));
        }
    }
}
