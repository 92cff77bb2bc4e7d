package io.ibid.core.attachment.store;

import io.ibid.core.store.record.DocumentKey;

/** The outcome of a request to erase blobs. */
public sealed interface Erasure {
    /**
     * The removal is durable.
     *
     * @param kept the unreferenced blobs that were spared, because they are in use or their document may be about to
     *     be written
     */
    record Done(long count, long bytes, long kept) implements Erasure {
        static final Done NOTHING = new Done(0, 0, 0);

        Done plus(Done other) {
            return new Done(count + other.count, bytes + other.bytes, kept + other.kept);
        }
    }

    record NotFound() implements Erasure {}

    /** @param document one of those that refer to the blob */
    record Referenced(DocumentKey document) implements Erasure {}

    /** @param reason why the blobs are needed for now */
    record Busy(String reason) implements Erasure {}

    record Failed(Throwable cause) implements Erasure {}
}
