package io.ibid.web.disk;

import java.io.IOException;
import java.util.Arrays;
import java.util.TreeSet;

/** Allocates the pages of the file that has all contents of a {@link Volume}. The lowest free page is used first. */
final class Pages {
    static final int BYTES = 16 << 10;

    /** The file grows by this many pages more than are needed, if it can. */
    static final int GROWTH_PAGES = 64;

    static final byte[] ZEROS = new byte[BYTES];

    final HostFile file;
    private final TreeSet<Integer> free = new TreeSet<>();
    private int count;

    /** The pages from this one on are free, and known to hold only zeros. */
    private int cleanFrom;

    /** Whether the last attempt to grow has failed. */
    private boolean isFull;

    Pages(HostFile file) throws IOException {
        this.file = file;
        count = Math.toIntExact(file.length() / BYTES);
        cleanFrom = count;
    }

    static int covering(long bytes) {
        return (int) Math.min((bytes + BYTES - 1) / BYTES, Integer.MAX_VALUE / 2);
    }

    static long offset(int page) {
        return (long) page * BYTES;
    }

    int count() {
        return count;
    }

    int freeCount() {
        return free.size();
    }

    int usedCount() {
        return count - free.size();
    }

    /** Returns whether the file can grow. It tries again if the last attempt has failed. */
    boolean canGrow() throws IOException {
        return !isFull || grow(GROWTH_PAGES);
    }

    /** Grows the file until the given number of pages is free. Returns false if the disk is full. */
    boolean reserve(int pages) throws IOException {
        int missing = pages - free.size();
        return missing <= 0 || grow(missing + GROWTH_PAGES) || grow(missing);
    }

    /**
     * Appends zeros in place of pages that were cut off. These pages do not become free. Returns false if the disk is
     * full.
     */
    boolean extendTo(int pages) throws IOException {
        if (pages > count) {
            if (!file.resize(offset(pages))) {
                return false;
            }
            count = pages;
            cleanFrom = pages;
        }
        return true;
    }

    boolean isBlank(int page) throws IOException {
        byte[] content = new byte[BYTES];
        file.read(offset(page), content, 0, BYTES);
        return Arrays.equals(content, ZEROS);
    }

    private boolean grow(int pages) throws IOException {
        isFull = !file.resize(offset(count + pages));
        for (int i = 0; i < pages && !isFull; i++) {
            free.add(count++);
        }
        return !isFull;
    }

    /** Returns whether the next free page may still hold a part of a deleted file. */
    boolean isNextDirty() {
        return free.first() < cleanFrom;
    }

    int allocate() {
        int page = free.first();
        free.remove(page);
        cleanFrom = Math.max(cleanFrom, page + 1);
        return page;
    }

    void release(int page) {
        if (!free.add(page)) {
            throw new AssertionError("the page " + page + " is released twice");
        }
    }

    /** Returns all free pages but the given number to the host. */
    void truncate(int sparePages) throws IOException {
        requireCompact();
        int kept = usedCount() + sparePages;
        if (kept < count) {
            while (count > kept) {
                free.remove(--count);
            }
            cleanFrom = Math.min(cleanFrom, count);
            isFull = !file.resize(offset(kept));
        }
    }

    /** Overwrites some free pages with zeros, and returns whether others remain. */
    boolean erase(int pagesMax) throws IOException {
        requireCompact();
        for (int i = 0; i < pagesMax && cleanFrom > usedCount(); i++) {
            if (!isBlank(cleanFrom - 1)) {
                file.write(offset(cleanFrom - 1), ZEROS, 0, BYTES);
            }
            cleanFrom--;
        }
        return cleanFrom > usedCount();
    }

    /** Returns whether all free pages are at the end. */
    boolean isCompact() {
        return free.isEmpty() || free.first() == usedCount();
    }

    private void requireCompact() {
        if (!isCompact()) {
            throw new AssertionError("a used page lies behind the free page " + free.first());
        }
    }
}
