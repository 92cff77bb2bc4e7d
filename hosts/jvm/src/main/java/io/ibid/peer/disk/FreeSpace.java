package io.ibid.peer.disk;

import java.io.File;
import java.nio.file.Path;

/** The free space of a file system. */
public final class FreeSpace {
    private FreeSpace() {}

    /**
     * Returns the bytes that this process may still write in the directory; unlimited if its file system reports no
     * size.
     */
    public static long of(Path directory) {
        File file = directory.toFile();
        long usable = file.getUsableSpace();
        return usable == 0 && file.getTotalSpace() == 0 ? Long.MAX_VALUE : usable;
    }
}
