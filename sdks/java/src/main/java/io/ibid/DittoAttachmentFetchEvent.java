package io.ibid;

import org.jspecify.annotations.Nullable;

/** An event of an attachment fetch. Exactly one of the three {@code as…} methods returns a value. */
public abstract sealed class DittoAttachmentFetchEvent {

    private DittoAttachmentFetchEvent() {}

    /** Returns this event if it reports progress, and otherwise null. */
    public @Nullable Progress asProgress() {
        return this instanceof Progress progress ? progress : null;
    }

    /** Returns this event if the fetch is complete, and otherwise null. */
    public @Nullable Completed asCompleted() {
        return this instanceof Completed completed ? completed : null;
    }

    /** Returns this event if no document holds the token any more, and otherwise null. */
    public @Nullable Deleted asDeleted() {
        return this instanceof Deleted deleted ? deleted : null;
    }

    /** A part of the content has been downloaded. */
    public static final class Progress extends DittoAttachmentFetchEvent {
        private final DittoULong downloadedBytes;
        private final DittoULong totalBytes;

        Progress(long downloadedBytes, long totalBytes) {
            this.downloadedBytes = DittoULong.of(downloadedBytes);
            this.totalBytes = DittoULong.of(totalBytes);
        }

        /** Returns the number of bytes that are on this device. */
        public DittoULong getDownloadedBytes() {
            return downloadedBytes;
        }

        /** Returns the length of the content in bytes. */
        public DittoULong getTotalBytes() {
            return totalBytes;
        }
    }

    /** The whole content is on this device. */
    public static final class Completed extends DittoAttachmentFetchEvent {
        private final DittoAttachment attachment;

        Completed(DittoAttachment attachment) {
            this.attachment = attachment;
        }

        /** Returns the attachment, which the caller must close. */
        public DittoAttachment getAttachment() {
            return attachment;
        }
    }

    /** The last document with the token was deleted before the content had arrived. */
    public static final class Deleted extends DittoAttachmentFetchEvent {
        Deleted() {}
    }
}
