package io.ibid.core.storage.sorted;

import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table's file. It keeps the file open between reads only if the store has a descriptor to spare. Thread-safe.
 */
final class TableHandle {
    private final Folder folder;
    private final String name;
    private final AtomicInteger keptFiles;
    private volatile @Nullable OpenFile kept;
    private boolean isClosed;

    /** @param keptFiles how many of the store's tables keep their file open */
    TableHandle(Folder folder, String name, AtomicInteger keptFiles) {
        this.folder = folder;
        this.name = name;
        this.keptFiles = keptFiles;
    }

    /** As {@link OpenFile#read}. The reads of a file that is kept open do not wait for each other. */
    int read(long position, byte[] into, int length) throws IOException {
        OpenFile file = kept;
        return file == null ? openAndRead(position, into, length) : file.read(position, into, length);
    }

    private synchronized int openAndRead(long position, byte[] into, int length) throws IOException {
        OpenFile file = acquire();
        try {
            return file.read(position, into, length);
        } finally {
            release(file);
        }
    }

    synchronized long length() throws IOException {
        OpenFile file = acquire();
        try {
            return file.length();
        } finally {
            release(file);
        }
    }

    private OpenFile acquire() throws IOException {
        if (isClosed) {
            throw new IOException(name + " is closed");
        }
        return kept != null ? kept : folder.open(name);
    }

    private void release(OpenFile file) throws IOException {
        if (kept == null && DiskThreshold.OPEN_TABLES.isExceededBy(keptFiles.incrementAndGet())) {
            keptFiles.decrementAndGet();
            file.close();
        } else {
            kept = file;
        }
    }

    synchronized void close() throws IOException {
        isClosed = true;
        OpenFile file = kept;
        kept = null;
        if (file != null) {
            keptFiles.decrementAndGet();
            file.close();
        }
    }
}
