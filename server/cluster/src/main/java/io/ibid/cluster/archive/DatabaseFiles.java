package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The objects of one database in an archive. Thread-safe. */
record DatabaseFiles(SealedFiles files, DatabaseKey key) {
    static final String DESCRIPTORS = "generations/";
    static final String BASES = "bases/";
    static final String SEGMENTS = "segments/";

    private static final Pattern NAME =
            Pattern.compile("[a-z]+/([A-Za-z0-9_-]{1,64})\\.(\\d{1,9})/(" + Generation.ID_PATTERN + ")(/.*)?");

    /** The generation to which a file belongs. */
    record Owner(DatabaseKey database, String generation) {}

    /** Returns null for a name that is none of an archive's. */
    static @Nullable Owner ownerOf(String file) {
        Matcher name = NAME.matcher(file);
        return name.matches()
                ? new Owner(new DatabaseKey(name.group(1), Integer.parseInt(name.group(2))), name.group(3))
                : null;
    }

    String id() {
        return key.id();
    }

    String name(String kind, String generation) {
        return kind + key + "/" + generation;
    }

    boolean hasDescriptor(String generation) {
        return files.exists(name(DESCRIPTORS, generation));
    }

    /** Returns the finished files of a generation. */
    List<SealedFiles.Listed> list(String kind, String generation) {
        List<SealedFiles.Listed> found = new ArrayList<>();
        files.forEachListed(name(kind, generation) + "/", "", found::add);
        return found;
    }

    /** Returns whether a generation has a base or segments. */
    boolean hasObjects(String generation) {
        return !list(BASES, generation).isEmpty() || !list(SEGMENTS, generation).isEmpty();
    }

    /** Returns whether nothing is left of a generation. */
    boolean isGone(String generation) {
        return !hasDescriptor(generation) && !hasObjects(generation);
    }

    void delete(String kind, String generation) {
        files.deleteIf(name(kind, generation) + "/", any -> true);
    }

    /** Deletes the descriptor last, so that the next expiry completes an interrupted deletion. */
    void deleteGeneration(String generation) {
        List.of(BASES, SEGMENTS, DESCRIPTORS).forEach(kind -> delete(kind, generation));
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
        Generation found = readIfPresent(generation);
        if (found == null) {
            throw missingDescriptor(generation);
        }
        return found;
    }

    IbidException missingDescriptor(String generation) {
        return new IbidException(
                ErrorCode.STORE_CORRUPT, "the descriptor " + name(DESCRIPTORS, generation) + " is missing");
    }

    /** @throws IbidException {@code store/corrupt}, naming the descriptor, if it is damaged */
    @Nullable
    Generation readIfPresent(String generation) {
        String name = name(DESCRIPTORS, generation);
        try {
            byte[] bytes = files.readSmall(name);
            return bytes == null ? null : Generation.decode(generation, bytes);
        } catch (MalformedException e) {
            throw new IbidException(ErrorCode.STORE_CORRUPT, name + " cannot be decoded: " + e.getMessage(), e);
        }
    }

    /** Returns the generation with the base on which a generation builds, or null if the archive lacks it. */
    @Nullable
    Generation baseOf(String generation) {
        Generation first = firstOfChain(generation);
        return first != null && first.hasBase() && !list(BASES, first.id()).isEmpty() ? first : null;
    }

    /** Returns whether a generation builds on a base whose upload was never completed. */
    boolean hasUnfinishedBase(String generation) {
        Generation first = firstOfChain(generation);
        return first != null && !first.hasBase();
    }

    /** Returns the generation with which a generation's chain begins, or null if a descriptor is missing or damaged. */
    private @Nullable Generation firstOfChain(String generation) {
        try {
            Generation step = read(generation);
            while (!step.hasBase() && !step.previous().isEmpty()) {
                step = read(step.previous());
            }
            return step;
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            return null;
        }
    }
}
