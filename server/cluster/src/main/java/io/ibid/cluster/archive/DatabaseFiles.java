package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one database in an archive. Thread-safe.
 *
 * @param drops how many databases of this id were dropped before it
 */
record DatabaseFiles(SealedFiles files, String id, int drops) {
    static final String DESCRIPTORS = "generations/";
    static final String BASES = "bases/";
    static final String SEGMENTS = "segments/";

    private static final Pattern NAME =
            Pattern.compile("[a-z]+/([A-Za-z0-9_-]{1,64})\\.(\\d{1,9})/(" + Generation.ID_PATTERN + ")(/.*)?");

    /** Returns the ids of the generations that have a finished file below the prefixes, for each database. */
    static Map<DatabaseFiles, NavigableSet<String>> list(SealedFiles files, String... prefixes) {
        Map<DatabaseFiles, NavigableSet<String>> found = new LinkedHashMap<>();
        for (String prefix : prefixes) {
            files.forEach(prefix, file -> {
                Matcher name = NAME.matcher(file);
                if (name.matches()) {
                    found.computeIfAbsent(
                                    new DatabaseFiles(files, name.group(1), Integer.parseInt(name.group(2))),
                                    database -> new TreeSet<>())
                            .add(name.group(3));
                }
            });
        }
        return found;
    }

    String name(String kind, String generation) {
        return kind + id + "." + drops + "/" + generation;
    }

    boolean exists(String kind, String generation) {
        return hasFile(name(kind, generation));
    }

    boolean hasFile(String name) {
        return !files.list(name + "/").isEmpty();
    }

    List<String> listWhole(String kind, String generation) {
        return files.listWhole(name(kind, generation) + "/");
    }

    void delete(String kind, String generation) {
        files.deleteIf(name(kind, generation) + "/", any -> true);
    }

    /** Writes or replaces a descriptor. That is atomic, because a descriptor has one part. */
    void write(Generation generation) {
        byte[] bytes = generation.encode();
        SealedFiles.Output out = files.create(name(DESCRIPTORS, generation.id()));
        out.write(bytes, 0, bytes.length);
        out.finish();
    }

    /** @throws IbidException {@code store/corrupt}, naming the descriptor, if it is damaged or missing */
    Generation read(String generation) {
        String name = name(DESCRIPTORS, generation);
        try (InputStream in = files.open(name)) {
            return Generation.decode(generation, in.readAllBytes());
        } catch (IOException | MalformedException e) {
            throw new IbidException(ErrorCode.STORE_CORRUPT, name + " cannot be decoded: " + e.getMessage(), e);
        }
    }

    /** Returns the generation with the base on which a generation builds, or null if the archive lacks it. */
    @Nullable
    Generation baseOf(String generation) {
        try {
            Generation step = read(generation);
            while (!step.hasBase() && !step.previous().isEmpty()) {
                step = read(step.previous());
            }
            return step.hasBase() && exists(BASES, step.id()) ? step : null;
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            return null;
        }
    }
}
