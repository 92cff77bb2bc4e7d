package io.ibid.core.attachment.fetch;

import io.ibid.core.store.image.UndeliveredBlobTable.Version;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages that two peers exchange about blobs. A message owns its arrays. */
public sealed interface BlobMessage {

    AttachmentId id();

    /**
     * Asks the receiver to announce which chunks of the blob it has, now and whenever that changes.
     *
     * @param ttl how many hops further the receiver may search for the blob
     * @param reference a document in which the sender has found the token, for receivers that check permissions
     */
    record Want(AttachmentId id, int ttl, @Nullable DocumentKey reference) implements BlobMessage {}

    /** Withdraws a {@link Want}. */
    record Drop(AttachmentId id) implements BlobMessage {}

    /** The sender cannot serve any part of the blob for now. */
    record None(AttachmentId id) implements BlobMessage {}

    /**
     * The sender can serve these chunks, and the hashes of all chunks.
     *
     * @param ranges null for all chunks
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Have(
            AttachmentId id,
            long length,
            byte[] root,
            @Nullable List<Range> ranges) implements BlobMessage {}

    /** Requests a page of the chunks' hashes. */
    record AskHashes(AttachmentId id, int page) implements BlobMessage {}

    /**
     * A page of hashes.
     *
     * @param path the hashes that link the page to the root
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Hashes(AttachmentId id, int page, byte[] hashes, byte[] path) implements BlobMessage {}

    /** Requests chunks. This is also the flow control, because a peer sends only the chunks that were requested. */
    record Ask(AttachmentId id, Range chunks) implements BlobMessage {}

    /**
     * A piece of a chunk. The pieces of one chunk arrive in order.
     *
     * @param offset where the piece begins in the chunk
     * @param array holds the piece from index {@code from} on. It is not copied, and must not be changed
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Data(AttachmentId id, int chunk, int offset, byte[] array, int from, int length) implements BlobMessage {}

    /**
     * Asks whether the document's reference to the blob is confirmed at the receiver. There is no negative response.
     */
    record AskVouch(AttachmentId id, DocumentKey document) implements BlobMessage {}

    /**
     * The document's reference to the blob is confirmed at the sender.
     *
     * @param root proves, with the length, that the sender has access to the blob; empty if it has none of it
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Vouch(AttachmentId id, DocumentKey document, long length, byte[] root) implements BlobMessage {}

    /** Requests the rest of one chunk, from this offset on. */
    record AskRest(AttachmentId id, int chunk, int offset) implements BlobMessage {}

    /**
     * Offers an undelivered blob, which the sender keeps until it gets a receipt.
     *
     * @param root proves, with the length, that a holder of the blob has made the offer
     * @param version a version of the document that has the token
     * @param ttl how many hops further the offer may be forwarded
     * @param isDue whether the document is delivered, so that the receiver should wait neither for it nor for a demand
     * @param isConfirmed whether the offer vouches for the token
     * @param endsAtPeer whether a device that has the document may accept the blob in place of a server
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Offer(
            AttachmentId id,
            DocumentKey document,
            long length,
            byte[] root,
            Version version,
            int ttl,
            boolean isDue,
            boolean isConfirmed,
            boolean endsAtPeer)
            implements BlobMessage {

        /**
         * Returns the offer for the next hop. Only a server can accept a forwarded offer.
         *
         * @param isFromWriter otherwise the server must have the token, so that a reader cannot upload under the relay's right
         */
        public Offer forwarded(boolean isFromWriter) {
            return new Offer(id, document, length, root, version, ttl - 1, isDue && isFromWriter, isConfirmed, false);
        }
    }

    /** The response to an offer. */
    record Receipt(AttachmentId id, DocumentKey document, Outcome outcome) implements BlobMessage {
        /** The outcomes, in the order of their numbers on the wire. */
        public enum Outcome {
            /** The receiver does not accept the blob for now, for example because its disk is full. */
            DECLINED,
            /** The blob is durable. */
            STORED,
            /** A later version of the document has dropped the token. */
            OBSOLETE,
            /** The server has no token of the blob, and does not reveal the reason to this login. */
            UNREFERENCED,
            /** The server keeps no blob of this length. */
            TOO_LARGE
        }
    }

    /** One or more consecutive chunks. */
    record Range(int from, int count) {}
}
