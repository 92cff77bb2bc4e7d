package io.ibid.core.attachment;

import io.ibid.core.store.image.UndeliveredContents.Version;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What two peers say to each other about the contents of attachments. Arrays belong to the message. */
sealed interface BlobMessage {

    AttachmentId id();

    /**
     * I want this content: tell me what you have of it, now and later.
     *
     * @param ttl how many hops further it may be looked for
     * @param reference a document in which the sender has found the token, for those who check permissions
     */
    record Want(AttachmentId id, int ttl, @Nullable DocumentKey reference) implements BlobMessage {}

    /** I do not want it any more. */
    record Drop(AttachmentId id) implements BlobMessage {}

    /** Nothing of it can be had here, for the time being. */
    record None(AttachmentId id) implements BlobMessage {}

    /**
     * These chunks can be had here, and the hashes of all.
     *
     * @param ranges null: all chunks
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Have(
            AttachmentId id,
            long length,
            byte[] root,
            @Nullable List<Range> ranges) implements BlobMessage {}

    /** Send me a page of the chunks' hashes. */
    record AskHashes(AttachmentId id, int page) implements BlobMessage {}

    /**
     * A page of hashes.
     *
     * @param path what proves it
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Hashes(AttachmentId id, int page, byte[] hashes, byte[] path) implements BlobMessage {}

    /** Send me these chunks. Each is a credit for as many bytes: nothing else is sent. */
    record Ask(AttachmentId id, Range chunks) implements BlobMessage {}

    /**
     * A piece of a chunk; the pieces of one chunk come in order.
     *
     * @param offset where it begins in the chunk
     * @param array holds its bytes from {@code from} on; not copied, so that nobody may change it
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Data(AttachmentId id, int chunk, int offset, byte[] array, int from, int length) implements BlobMessage {}

    /**
     * Asks whether the document's reference to the content is confirmed at the receiver. There is no negative response.
     */
    record AskVouch(AttachmentId id, DocumentKey document) implements BlobMessage {}

    /**
     * The document's reference to the content is confirmed at the sender.
     *
     * @param root proves, with the length, that the sender has access to the content; empty if it has none of it
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Vouch(AttachmentId id, DocumentKey document, long length, byte[] root) implements BlobMessage {}

    /** Send me one chunk from this offset on. */
    record AskRest(AttachmentId id, int chunk, int offset) implements BlobMessage {}

    /**
     * The sender keeps the content until it gets a receipt.
     *
     * @param root proves, with the length, that the content's holder has made the offer
     * @param version a version of the document that has the token
     * @param ttl how many hops further the offer may be forwarded
     * @param isDue the document is delivered, so a receiver should not wait for it or for a demand
     * @param isConfirmed the offer vouches for the token
     * @param endsAtPeer a device that has the document may take the content in place of a server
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

        /** Only a server ends a forwarded offer. */
        Offer forwarded() {
            return new Offer(id, document, length, root, version, ttl - 1, isDue, isConfirmed, false);
        }
    }

    /** The response to an offer. */
    record Receipt(AttachmentId id, DocumentKey document, Outcome outcome) implements BlobMessage {
        /** In the order of their numbers on the wire. */
        enum Outcome {
            /** For now, for example because the disk is full. */
            DECLINED,
            /** The content is durable. */
            STORED,
            /** A later version of the document has dropped the token. */
            OBSOLETE,
            /** The server has no token of the content, and does not tell this login why. */
            UNREFERENCED,
            /** The server keeps no content of this length. */
            TOO_LARGE
        }
    }

    /** Chunks one after the other; at least one. */
    record Range(int from, int count) {}
}
