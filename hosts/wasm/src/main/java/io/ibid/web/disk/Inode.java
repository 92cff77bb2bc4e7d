package io.ibid.web.disk;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The content of one file in a {@link Volume}: a length and a list of pages. It lives while it has a name or is open.
 */
final class Inode {
    /** Null for a temporary or a deleted file. */
    @Nullable
    String name;

    /** Whether the file has ever had a name, so that the catalog may list its pages. */
    boolean wasNamed;

    int openCount;

    /**
     * A failed flush may have dropped the file's writes. The file's next force reports that failure, and the force
     * after it succeeds again.
     */
    enum FlushFailure {
        NONE,
        UNREPORTED,
        REPORTED
    }

    FlushFailure failure = FlushFailure.NONE;
    long length;

    /** The length that the catalog records. Beyond it, the disk may still have the bytes of another file. */
    long flushedLength;

    /** The number of pages. After a failed write there may be more than the length needs. */
    int pageCount;

    int[] pages = new int[1];

    void add(int page) {
        if (pageCount == pages.length) {
            pages = Arrays.copyOf(pages, 2 * pageCount);
        }
        pages[pageCount++] = page;
    }

    boolean ownsAnyOf(BitSet others) {
        for (int index = 0; index < pageCount; index++) {
            if (others.get(pages[index])) {
                return true;
            }
        }
        return false;
    }

    /** Returns how many of the pages from {@code index} to before {@code end} are contiguous. */
    int runAt(int index, int end) {
        int run = 1;
        while (index + run < end && pages[index + run] == pages[index] + run) {
            run++;
        }
        return run;
    }

    /** Writes the length, and the first page and the size of each run. */
    void encode(ByteWriter out) {
        out.varint(flushedLength);
        int end = Pages.covering(flushedLength);
        for (int index = 0; index < end; ) {
            int run = runAt(index, end);
            out.varint(pages[index]).varint(run);
            index += run;
        }
    }

    static Inode decode(String name, ByteReader in) {
        Inode inode = new Inode();
        inode.name = name;
        inode.wasNamed = true;
        inode.length = in.varint();
        inode.flushedLength = inode.length;
        int end = Pages.covering(inode.length);
        while (inode.pageCount < end) {
            int first = in.varint(Integer.MAX_VALUE - end);
            int run = in.varint(end - inode.pageCount);
            for (int i = 0; i < run; i++) {
                inode.add(first + i);
            }
        }
        return inode;
    }
}
