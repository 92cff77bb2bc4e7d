package io.ibid.core.storage.journal;

import io.ibid.core.storage.file.Folder;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/**
 * Empty files {@code doubt-NAME.mark}, which carry the {@linkplain Journal#doubts doubts} about a journal's files to
 * the next process. A storage deletes those files while it opens, and its process may end before the store has listed
 * the doubts. Stateless.
 */
public final class DoubtMarks {
    private static final String PREFIX = "doubt-";
    private static final String SUFFIX = ".mark";

    private DoubtMarks() {}

    /** Returns the names of the marked files. */
    static List<String> read(Folder folder) throws IOException {
        return folder.names().stream()
                .filter(name -> name.startsWith(PREFIX + Segments.PREFIX) && name.endsWith(SUFFIX))
                .map(name -> name.substring(PREFIX.length(), name.length() - SUFFIX.length()))
                .sorted()
                .toList();
    }

    static String sentence(String file) {
        return "the file " + file + " was damaged or foreign at an earlier opening, which may have cost commits";
    }

    static void add(Folder folder, Collection<String> files) throws IOException {
        for (String file : files) {
            folder.openSpare(PREFIX + file + SUFFIX).close();
        }
        if (!files.isEmpty()) {
            folder.force();
        }
    }

    static void delete(Folder folder) throws IOException {
        for (String file : read(folder)) {
            folder.delete(PREFIX + file + SUFFIX);
        }
        folder.force();
    }

    /** Copies the marks for a copy of a store's entries, which lacks the same commits. */
    public static void copy(Folder from, Folder to) throws IOException {
        add(to, read(from));
    }
}
