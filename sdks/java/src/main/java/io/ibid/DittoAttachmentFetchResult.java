package io.ibid;

import org.jspecify.annotations.Nullable;

/** The outcome of an attachment fetch. Exactly one of the two {@code as…} methods returns a value. */
public interface DittoAttachmentFetchResult {

    /** Returns this result if the content is on this device, and otherwise null. */
    @Nullable
    Completed asCompleted();

    /** Returns this result if no document holds the token any more, and otherwise null. */
    @Nullable
    Deleted asDeleted();

    /** The content is on this device. */
    final class Completed implements DittoAttachmentFetchResult {
        private final DittoAttachment attachment;

        Completed(DittoAttachment attachment) {
            this.attachment = attachment;
        }

        /** Returns the attachment, which the caller must close. */
        public DittoAttachment getAttachment() {
            return attachment;
        }

        @Override
        public Completed asCompleted() {
            return this;
        }

        @Override
        public @Nullable Deleted asDeleted() {
            return null;
        }
    }

    /** The last document with the token was deleted before the content had arrived. */
    final class Deleted implements DittoAttachmentFetchResult {
        Deleted() {}

        @Override
        public @Nullable Completed asCompleted() {
            return null;
        }

        @Override
        public Deleted asDeleted() {
            return this;
        }
    }
}
