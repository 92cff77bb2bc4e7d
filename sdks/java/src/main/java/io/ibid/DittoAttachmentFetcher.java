package io.ibid;

import io.ibid.runtime.attachment.AttachmentFetch;
import java.io.Closeable;
import java.io.IOException;

/**
 * An attachment fetch that is in flight. It continues until it ends or is closed, even if the application keeps no
 * reference to it. Thread-safe.
 */
public final class DittoAttachmentFetcher implements Closeable {
    private final DittoAttachmentToken token;
    private final AttachmentFetch task;
    private final Runnable onStop;

    DittoAttachmentFetcher(DittoAttachmentToken token, AttachmentFetch task, Runnable onStop) {
        this.token = token;
        this.task = task;
        this.onStop = onStop;
    }

    /** Returns the token of the attachment that is being fetched. */
    public DittoAttachmentToken getToken() {
        return token;
    }

    /** Returns whether the fetch was closed or has ended. */
    public boolean isClosed() {
        return task.isClosed();
    }

    /**
     * Cancels the fetch. The downloaded part is kept for a while, so that another fetch can resume from it. Idempotent.
     */
    public void stop() {
        if (!task.isClosed()) {
            task.close();
            onStop.run();
        }
    }

    /** The same as {@link #stop}. */
    @Override
    public void close() throws IOException {
        stop();
    }
}
