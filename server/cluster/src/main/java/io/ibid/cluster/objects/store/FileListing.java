package io.ibid.cluster.objects.store;

import static io.ibid.cluster.ClusterKey.SEAL_OVERHEAD;

import io.ibid.cluster.objects.store.ObjectStore.Entry;
import io.ibid.cluster.objects.store.SealedFiles.Listed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Groups the objects of a listing into {@linkplain SealedFiles sealed files}. Confined to one thread. */
final class FileListing {
    private static final Pattern PART_NUMBER = Pattern.compile("0|[1-9][0-9]{0,8}");

    private final Consumer<Listed> visitor;

    /**
     * The files in whose folders the listing is, innermost last. There can be several, because the objects of {@code a/b}
     * sort between {@code a/0} and {@code a/end}.
     */
    private final Deque<Parts> open = new ArrayDeque<>();

    FileListing(Consumer<Listed> visitor) {
        this.visitor = visitor;
    }

    void add(Entry object) {
        while (!open.isEmpty() && !object.key().startsWith(open.getLast().folder)) {
            closeInnermost();
        }
        String folder = object.key().substring(0, object.key().lastIndexOf('/') + 1);
        if (folder.isEmpty()) {
            return;
        }
        if (open.isEmpty() || !open.getLast().folder.equals(folder)) {
            open.addLast(new Parts(folder));
        }
        open.getLast().add(object);
    }

    void finish() {
        while (!open.isEmpty()) {
            closeInnermost();
        }
    }

    private void closeInnermost() {
        Listed file = open.removeLast().asFinishedFile();
        if (file != null) {
            visitor.accept(file);
        }
    }

    /** What the listing has shown of one file. */
    private static final class Parts {
        /** The file's name, with a final {@code /}. */
        final String folder;

        private @Nullable Entry last;

        // These describe the numbered parts.
        private int count;
        private long bytes;
        private long largestBytes;
        private int highestNumber = -1;
        private long highestBytes;

        Parts(String folder) {
            this.folder = folder;
        }

        /** Ignores objects that are no parts, such as a folder's temporary files. */
        void add(Entry object) {
            String part = object.key().substring(folder.length());
            if (part.equals(SealedFiles.LAST_PART)) {
                last = object;
            } else if (PART_NUMBER.matcher(part).matches()) {
                count++;
                bytes += object.bytes();
                largestBytes = Math.max(largestBytes, object.bytes());
                int number = Integer.parseInt(part);
                if (number > highestNumber) {
                    highestNumber = number;
                    highestBytes = object.bytes();
                }
            }
        }

        @Nullable
        Listed asFinishedFile() {
            if (last == null) {
                return null;
            }
            String name = folder.substring(0, folder.length() - 1);
            return new Listed(name, count + 1, bytes + last.bytes(), !isPlausible(last.bytes()), last.version());
        }

        /**
         * Returns whether a writer can have made these objects, with any size of parts. It fills every part but the
         * final one with data, which is not empty. Only if there are several may an empty trailer follow.
         */
        private boolean isPlausible(long lastBytes) {
            if (count == 0) {
                return lastBytes >= SEAL_OVERHEAD;
            }
            boolean hasTrailer = lastBytes == SEAL_OVERHEAD;
            int fullParts = hasTrailer ? count - 1 : count;
            long fullBytes = hasTrailer ? bytes - highestBytes : bytes;
            long finalBytes = hasTrailer ? highestBytes : lastBytes;
            return highestNumber == count - 1
                    && fullParts > 0
                    && fullBytes == fullParts * largestBytes
                    && finalBytes > SEAL_OVERHEAD
                    && finalBytes <= largestBytes;
        }
    }
}
