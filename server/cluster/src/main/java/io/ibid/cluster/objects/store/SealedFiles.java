package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_PART_BYTES;

import io.ibid.cluster.ClusterKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Files of any size in an object store, encrypted and authenticated with the cluster key. A name is written only once.
 * Thread-safe.
 *
 * <p>A file consists of the objects {@code NAME/0}, {@code NAME/1} and so on, and its last part {@code NAME/end}. A
 * file without that part is unfinished. Each part is sealed with the file's name and its own number, so a part that is
 * damaged, missing or from elsewhere is detected.
 */
public final class SealedFiles {
    static final String LAST_PART = "end";

    private final ObjectStore store;
    private final ClusterKey key;

    public SealedFiles(ObjectStore store, ClusterKey key) {
        this.store = store;
        this.key = key;
    }

    /**
     * A finished file, as a listing shows it.
     *
     * @param parts the number of its objects, including the last one
     * @param bytes the size of those objects, including their seals
     * @param isTruncated whether the names and sizes of the objects prove that the file is damaged
     * @param version the {@linkplain ObjectStore.Entry#version version} of the last object
     */
    public record Listed(String name, int parts, long bytes, boolean isTruncated, String version) {}

    /** Begins a file, which exists once {@link Output#finish} has returned. */
    public Output create(String name) {
        return new Output(name);
    }

    /**
     * Opens a file. The stream returns only authenticated bytes, and its reads throw {@code store/corrupt} if the file
     * is damaged, unfinished or missing.
     */
    public InputStream open(String name) {
        return new PartStream() {
            private long number;
            private boolean hasEnded;

            @Override
            byte @Nullable [] nextPart() {
                if (hasEnded) {
                    return null;
                }
                byte[] part = readIfPresent(name, number, false);
                if (part == null) {
                    part = readPart(name, number, true);
                    hasEnded = true;
                }
                number++;
                return part;
            }
        };
    }

    /** Opens a file like {@link #open(String)}, but makes only one request for each part. */
    public InputStream open(Listed file) {
        return new PartStream() {
            private int number;

            @Override
            byte @Nullable [] nextPart() {
                if (number == file.parts()) {
                    return null;
                }
                byte[] part = readPart(file, number);
                number++;
                return part;
            }
        };
    }

    /**
     * Reads a file of one part with one request, or returns null if there is no such file.
     *
     * @throws IbidException {@code store/corrupt} if the file is damaged, or has more parts
     */
    public byte @Nullable [] readSmall(String name) {
        return readIfPresent(name, 0, true);
    }

    /** Returns whether a file is finished. It reads the last part, which costs less than a listing. */
    public boolean exists(String name) {
        return store.get(name + "/" + LAST_PART) != null;
    }

    byte[] readPart(Listed file, int number) {
        return readPart(file.name(), number, number == file.parts() - 1);
    }

    private byte[] readPart(String name, long number, boolean isLast) {
        byte[] part = readIfPresent(name, number, isLast);
        if (part == null) {
            throw damaged(name, number);
        }
        return part;
    }

    private byte @Nullable [] readIfPresent(String name, long number, boolean isLast) {
        requireNotInterrupted(name);
        byte[] sealed = store.get(objectKey(name, number, isLast));
        return sealed == null
                ? null
                : key.open(purpose(name, number, isLast), sealed).orElseThrow(() -> damaged(name, number));
    }

    private IbidException damaged(String name, long number) {
        return new IbidException(
                ErrorCode.STORE_CORRUPT,
                "part " + number + " of " + name + " in the object store " + store.location()
                        + " is damaged or missing");
    }

    /** Returns the names of the finished files below a prefix. */
    public List<String> list(String prefix) {
        List<String> names = new ArrayList<>();
        forEach(prefix, names::add);
        return names;
    }

    /**
     * Returns whether a file lacks no part. Of a file with several parts it reads the last one, whose seal confirms
     * their number. A file of which only the last part is left counts as whole. After {@link Output#finishWithTrailer},
     * the loss of one object cannot leave such a file.
     */
    public boolean isWhole(Listed file) {
        return !file.isTruncated() && (file.parts() == 1 || endsAfter(file.name(), file.parts() - 1));
    }

    private boolean endsAfter(String name, long parts) {
        byte[] sealed = store.get(objectKey(name, parts, true));
        return sealed != null && key.open(purpose(name, parts, true), sealed).isPresent();
    }

    /** Visits the names of the finished files below a prefix, which may be too many for a list. */
    public void forEach(String prefix, Consumer<String> visitor) {
        forEachListed(prefix, "", file -> visitor.accept(file.name()));
    }

    /**
     * Visits the finished files below a prefix in any order, in memory that does not grow with their number.
     *
     * @param after only files whose key {@code NAME/end} sorts after this string are visited; empty for all
     */
    public void forEachListed(String prefix, String after, Consumer<Listed> visitor) {
        FileListing listing = new FileListing(file -> {
            String folder = file.name() + "/";
            if (after.startsWith(folder)) {
                // The listing began among this file's objects, and may have skipped some.
                forEachListed(folder, "", again -> {
                    if (again.name().equals(file.name())) {
                        visitor.accept(again);
                    }
                });
            } else {
                visitor.accept(file);
            }
        });
        store.forEach(prefix, after, listing::add);
        listing.finish();
    }

    /** Deletes the files below a prefix whose names meet a condition, finished or not. */
    public void deleteIf(String prefix, Predicate<String> condition) {
        store.list(prefix, object -> {
            if (condition.test(object.substring(0, object.lastIndexOf('/')))) {
                store.delete(object);
            }
        });
    }

    private static String objectKey(String name, long number, boolean isLast) {
        return name + "/" + (isLast ? LAST_PART : Long.toString(number));
    }

    private static String purpose(String name, long number, boolean isLast) {
        return "object " + objectKey(name, number, isLast) + " part " + number;
    }

    /** A file that is being written. Closing it does not finish it. Confined to one thread. */
    public final class Output extends OutputStream {
        private final String name;
        private final ByteArrayOutputStream part = new ByteArrayOutputStream();
        private long parts;
        private long length;

        private Output(String name) {
            this.name = name;
        }

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) {
            for (int done = 0; done < count; ) {
                if (OBJECT_PART_BYTES.isReachedBy(part.size())) {
                    putPart(false);
                }
                int taken = Math.min(count - done, OBJECT_PART_BYTES.intValue() - part.size());
                part.write(bytes, offset + done, taken);
                done += taken;
            }
            length += count;
        }

        /** Writes the last part, and returns the file's length. */
        public long finish() {
            putPart(true);
            return length;
        }

        /** Finishes the file for {@link SealedFiles#isWhole}: if it has several parts, an empty last one follows. */
        public void finishWithTrailer() {
            if (parts > 0) {
                putPart(false);
            }
            putPart(true);
        }

        private void putPart(boolean isLast) {
            requireNotInterrupted(name);
            store.put(objectKey(name, parts, isLast), key.seal(purpose(name, parts, isLast), part.toByteArray()));
            part.reset();
            parts++;
        }
    }

    /**
     * Checks for an interrupt between parts. A folder's streams ignore interrupts, and a stopping server must not wait
     * for a whole file.
     */
    private static void requireNotInterrupted(String name) {
        if (Thread.currentThread().isInterrupted()) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "the transfer of " + name + " was interrupted");
        }
    }
}
