package io.ibid.core.storage.file;

import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.List;

/**
 * Keeps copies of damaged files for later investigation. They are named {@code kept-NAME.bak} in the store's folder,
 * and an empty file {@code kept-since-MS} dates them. A copy is made only if there is plenty of space.
 */
public final class KeptFiles {
    private static final String PREFIX = "kept-";
    private static final String DATE = PREFIX + "since-";
    private static final int PIECE_BYTES = 64 << 10;

    /** A copy may take the free space divided by this. */
    private static final int FREE_DIVISOR = 8;

    private KeptFiles() {}

    /**
     * Copies a file that is not open, unless it is absent, the disk is short of space, or the copies would exceed their
     * bound.
     */
    public static void keep(Folder from, String name, Folder to) throws IOException {
        if (!from.names().contains(name)) {
            return;
        }
        String copyName = PREFIX + name + ".bak";
        long keptBytes = 0;
        for (String kept : names(to)) {
            if (kept.equals(copyName) || kept.startsWith(DATE)) {
                to.delete(kept);
            } else {
                try (OpenFile file = to.openSpare(kept)) {
                    keptBytes += file.length();
                }
            }
        }
        try (OpenFile original = from.open(name)) {
            long length = original.length();
            if (length > to.freeBytes() / FREE_DIVISOR
                    || DiskThreshold.KEPT_DAMAGE_BYTES.isExceededBy(keptBytes + length)) {
                return;
            }
            try (OpenFile copy = to.openSpare(copyName)) {
                byte[] piece = new byte[PIECE_BYTES];
                for (long at = 0; at < length; at += piece.length) {
                    copy.write(at, piece, original.read(at, piece, piece.length));
                }
            } catch (IOException noSpace) {
                // A browser reveals its quota only now. The salvage needs the space more, and will report any other
                // fault itself.
                to.delete(copyName);
            }
        }
    }

    /**
     * Dates new copies, and deletes expired ones. Returns when to call this again; {@link Long#MAX_VALUE} if nothing is
     * kept.
     */
    public static long expire(Folder folder, long nowMs) throws IOException {
        List<String> names = names(folder);
        if (names.isEmpty()) {
            return Long.MAX_VALUE;
        }
        for (String name : names) {
            if (name.startsWith(DATE) && FileNames.isPositiveNumber(name.substring(DATE.length()))) {
                long sinceMs = Long.parseLong(name.substring(DATE.length()));
                // A date in the future comes from a wrong clock, and must not keep the copies for ever.
                if (!DiskThreshold.KEPT_DAMAGE_MS.isReachedBy(Math.abs(nowMs - sinceMs))) {
                    return sinceMs + DiskThreshold.KEPT_DAMAGE_MS.value();
                }
                delete(folder);
                return Long.MAX_VALUE;
            }
        }
        folder.openSpare(DATE + Math.max(1, nowMs)).close();
        return nowMs + DiskThreshold.KEPT_DAMAGE_MS.value();
    }

    public static void delete(Folder folder) throws IOException {
        for (String name : names(folder)) {
            folder.delete(name);
        }
    }

    public static boolean isKept(String name) {
        return name.startsWith(PREFIX);
    }

    private static List<String> names(Folder folder) throws IOException {
        return folder.names().stream().filter(KeptFiles::isKept).sorted().toList();
    }
}
