package io.ibid.core.storage.journal;

import io.ibid.core.storage.file.FileNames;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.journal.Journal.Owner;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The open files of a journal, which are used in rotation. Confined to the thread that writes the journal. */
final class Segments {

    static final String PREFIX = "journal-";

    private final Folder folder;
    private final long fileBytes;
    private final Owner owner;
    /** Oldest first. */
    private final Deque<Segment> full = new ArrayDeque<>();

    private @Nullable Segment current;
    private int made;

    Segments(Folder folder, long fileBytes, Owner owner) {
        this.folder = folder;
        this.fileBytes = fileBytes;
        this.owner = owner;
    }

    /** Returns the journal's files in the folder. Earlier versions wrote {@code .log}, which invites log cleaners. */
    static List<String> names(Folder folder) throws IOException {
        return folder.names().stream()
                .filter(name ->
                        FileNames.isNumbered(name, PREFIX, ".wal") || FileNames.isNumbered(name, PREFIX, ".log"))
                .toList();
    }

    /** Whether release 0.1.0 wrote the file. That release recorded no lengths. */
    static boolean isOfFirstRelease(String name) {
        return name.endsWith(".log");
    }

    /**
     * Returns the file to write to.
     *
     * @param position the position of the next entry
     * @param isAllDurable whether all earlier entries are durable, so that another file may be begun
     */
    Segment at(long position, boolean isAllDurable) throws IOException {
        Segment segment = current();
        if (!segment.isFull() || !isAllDurable) {
            return segment;
        }
        segment.endPosition = position;
        full.add(segment);
        current = null; // if the next file cannot be had, a later call makes a new one
        segment = next();
        current = segment;
        return segment;
    }

    /** Returns the file that was written last, or a new one. */
    Segment current() throws IOException {
        if (current == null) {
            current = make();
        }
        return current;
    }

    boolean isCurrentOversized() {
        return current != null && current.isOversized();
    }

    private Segment next() throws IOException {
        Segment oldest = full.getFirst();
        if (DiskThreshold.JOURNAL_FILES.isReachedBy(full.size()) && owner.flushedPosition() < oldest.endPosition) {
            owner.flush();
        }
        if (owner.flushedPosition() < oldest.endPosition) {
            return make();
        }
        if (oldest.isOversized()) {
            owner.lengths().remove(List.of(oldest.name()));
            full.removeFirst().delete();
            return make();
        }
        oldest.rewind(0);
        return full.removeFirst();
    }

    private Segment make() throws IOException {
        return new Segment(folder, PREFIX + ++made + ".wal", fileBytes);
    }

    /** Closes the files. The next write begins a new one. */
    void close() throws IOException {
        if (current != null) {
            full.add(current);
            current = null;
        }
        while (!full.isEmpty()) {
            full.removeFirst().close();
        }
    }
}
