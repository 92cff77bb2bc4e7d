package io.ibid.runtime.attachment;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.store.Blob;
import io.ibid.core.env.LoopGuard;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** One pin of a complete blob, which keeps the blob here even if no document refers to it. Any thread. */
public final class PinnedBlob implements AutoCloseable {
    private final Blob blob;
    private final Attachments attachments;
    private final Executor loop;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Takes over a pin that the core has added. */
    PinnedBlob(Blob blob, Attachments attachments, Executor loop) {
        this.blob = blob;
        this.attachments = attachments;
        this.loop = loop;
    }

    public AttachmentId id() {
        return blob.id();
    }

    public long length() {
        return blob.length();
    }

    /**
     * Returns {@code count} bytes, or fewer at the end of the blob. Blocks, so it must run off the loop.
     *
     * @throws IbidException {@code store/attachment-not-found} if this pin is closed, and as {@link Blob#read}
     */
    public byte[] read(long offset, int count) {
        requireOpen();
        return blob.read(offset, count);
    }

    /** Returns a second pin of the blob, which is closed separately. */
    public PinnedBlob duplicate() {
        requireOpen();
        loop.execute(() -> attachments.pin(id()));
        return new PinnedBlob(blob, attachments, loop);
    }

    private void requireOpen() {
        if (isClosed.get()) {
            throw new IbidException(ErrorCode.STORE_ATTACHMENT_NOT_FOUND, "The attachment " + id() + " was closed");
        }
    }

    /** Releases the pin. Idempotent. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            loop.execute(() -> attachments.unpin(id()));
        }
    }

    /**
     * Releases the pin of a new blob whose document will not be written; see {@link Attachments#withdraw}. Loop only.
     */
    public void withdraw(Runnable done) {
        LoopGuard.assertOn(loop);
        if (isClosed.compareAndSet(false, true)) {
            attachments.withdraw(id(), done);
        } else {
            done.run();
        }
    }
}
