package io.ibid.peer.journal;

import io.ibid.core.threshold.DiskThreshold;
import io.ibid.peer.journal.Journal.Home;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The files of a journal under way, which take turns. For whoever writes. */
final class Segments {

    private final Folder folder;
    private final long fileBytes;
    private final Home home;
    /** Oldest first. */
    private final Deque<Segment> full = new ArrayDeque<>();

    private @Nullable Segment current;
    private int made;

    Segments(Folder folder, long fileBytes, Home home) {
        this.folder = folder;
        this.fileBytes = fileBytes;
        this.home = home;
    }

    /**
     * The file to write to.
     *
     * @param position of what comes next
     * @param isAllDurable whether everything before it is on disk, so that another file may be begun
     */
    Segment at(long position, boolean isAllDurable) throws IOException {
        Segment segment = current;
        if (segment == null) {
            segment = make();
        } else if (segment.isFull() && isAllDurable) {
            segment.behind = position;
            full.add(segment);
            segment = next();
        }
        current = segment;
        return segment;
    }

    private Segment next() throws IOException {
        Segment oldest = full.getFirst();
        if (DiskThreshold.JOURNAL_FILES.isReachedBy(full.size()) && home.settled() < oldest.behind) {
            home.settle();
        }
        if (home.settled() < oldest.behind) {
            return make();
        }
        full.removeFirst();
        if (oldest.isOversized()) {
            home.lengths().forget(List.of(oldest.name()));
            oldest.delete();
            return make();
        }
        oldest.reuse();
        return oldest;
    }

    private Segment make() throws IOException {
        return new Segment(folder, "journal-" + ++made + ".wal", fileBytes);
    }

    /** Returns once everything that was written is on disk. */
    void force() throws IOException {
        if (current != null) {
            home.lengths().note(current.name(), current.force());
        }
    }

    /** Closes the files; with that, a new beginning can be made. */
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
