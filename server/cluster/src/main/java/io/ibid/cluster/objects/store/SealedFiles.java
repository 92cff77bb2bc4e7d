package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_PART_BYTES;

import io.ibid.cluster.ClusterKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Files of any size in an object store, encrypted and authenticated with the cluster key. A name is written only once.
 * Thread-safe.
 *
 * <p>A file consists of the objects {@code NAME/0}, {@code NAME/1} and so on, and its last part {@code NAME/end}. A
 * file without that part is unfinished. Each part is sealed with the file's name and its own number, so a part that is
 * damaged, missing or from elsewhere is detected.
 */
public final class SealedFiles {
    private static final String LAST_PART = "end";

    private final ObjectStore store;
    private final ClusterKey key;

    public SealedFiles(ObjectStore store, ClusterKey key) {
        this.store = store;
        this.key = key;
    }

    /** Begins a file, which exists once {@link Output#finish} has returned. */
    public Output create(String name) {
        return new Output(name);
    }

    /**
     * Opens a file. The stream returns only authenticated bytes, and its reads throw {@code store/corrupt} if the file
     * is damaged, unfinished or missing.
     */
    public InputStream open(String name) {
        return new Input(name);
    }

    /** Returns the names of the finished files below a prefix. */
    public List<String> list(String prefix) {
        List<String> names = new ArrayList<>();
        forEach(prefix, names::add);
        return names;
    }

    /**
     * Returns the names of the finished files below a prefix that lack no part. Of a file with several parts it reads
     * the last one, whose seal confirms their number. A file of which only the last part is left counts as whole. After
     * {@link Output#finishWithTrailer}, the loss of one object cannot leave such a file.
     */
    public List<String> listWhole(String prefix) {
        List<String> names = new ArrayList<>();
        Map<String, Long> numbered = new HashMap<>();
        forEachPart(prefix, (name, part) -> {
            if (part.equals(LAST_PART)) {
                names.add(name);
            } else if (part.chars().allMatch(Character::isDigit)) {
                numbered.merge(name, 1L, Long::sum);
            }
        });
        names.removeIf(name -> numbered.containsKey(name) && !endsAfter(name, numbered.get(name)));
        return names;
    }

    private boolean endsAfter(String name, long parts) {
        byte[] sealed = store.get(objectKey(name, parts, true));
        return sealed != null && key.open(purpose(name, parts, true), sealed).isPresent();
    }

    /** Visits the names of the finished files below a prefix, which may be too many for a list. */
    public void forEach(String prefix, Consumer<String> visitor) {
        forEachPart(prefix, (name, part) -> {
            if (part.equals(LAST_PART)) {
                visitor.accept(name);
            }
        });
    }

    /** Deletes the files below a prefix whose names meet a condition, finished or not. */
    public void deleteIf(String prefix, Predicate<String> condition) {
        forEachPart(prefix, (name, part) -> {
            if (condition.test(name)) {
                store.delete(name + "/" + part);
            }
        });
    }

    private void forEachPart(String prefix, BiConsumer<String, String> visitor) {
        store.list(prefix, object -> {
            int slash = object.lastIndexOf('/');
            visitor.accept(object.substring(0, slash), object.substring(slash + 1));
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

        /** Finishes the file for {@link SealedFiles#listWhole}: if it has several parts, an empty last one follows. */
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

    private final class Input extends InputStream {
        private final String name;
        private ByteArrayInputStream part = new ByteArrayInputStream(new byte[0]);
        private long parts;
        private boolean isInLastPart;

        Input(String name) {
            this.name = name;
        }

        @Override
        public int read() {
            return current().read();
        }

        @Override
        public int read(byte[] into, int offset, int count) {
            return count == 0 ? 0 : current().read(into, offset, count);
        }

        private ByteArrayInputStream current() {
            while (part.available() == 0 && !isInLastPart) {
                readPart();
            }
            return part;
        }

        private void readPart() {
            requireNotInterrupted(name);
            byte[] sealed = store.get(objectKey(name, parts, false));
            boolean isLast = sealed == null;
            if (sealed == null) {
                sealed = store.get(objectKey(name, parts, true));
            }
            if (sealed == null) {
                throw damaged();
            }
            part = new ByteArrayInputStream(
                    key.open(purpose(name, parts, isLast), sealed).orElseThrow(this::damaged));
            isInLastPart = isLast;
            parts++;
        }

        private IbidException damaged() {
            return new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "part " + parts + " of " + name + " in the object store " + store.location()
                            + " is damaged or missing");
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
