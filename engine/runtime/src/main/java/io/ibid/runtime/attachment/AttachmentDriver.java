package io.ibid.runtime.attachment;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.store.Blob;
import io.ibid.core.database.Database;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Adds, finds and fetches attachments for an application on any host. Loop only, unless a method says otherwise. */
public final class AttachmentDriver {
    private static final Logger LOG = Logs.of(AttachmentDriver.class);

    private final Database database;
    private final Attachments attachments;
    private final Executor loop;
    private final Timers timers;
    private final Offload offload;

    public AttachmentDriver(Database database, Executor loop, Env env) {
        this.database = database;
        this.attachments = database.attachments();
        this.loop = loop;
        this.timers = env.timers();
        this.offload = env.offload();
    }

    /** Begins a new attachment. Any thread. */
    public BlobUpload upload() {
        return new BlobUpload(attachments.upload(), database.writer().quota());
    }

    /** Makes a finished upload durable, and then runs one of the callbacks. The caller closes the upload afterwards. */
    public void add(BlobUpload finished, Consumer<PinnedBlob> done, Consumer<Throwable> failed) {
        attachments.add(finished.upload, added -> {
            switch (added) {
                case Attachments.Added.Kept(Blob blob) -> done.accept(new PinnedBlob(blob, attachments, loop));
                case Attachments.Added.Failed(Throwable cause) -> failed.accept(cause);
            }
        });
    }

    /** Closes an upload off the loop. */
    public void closeSoon(BlobUpload upload) {
        offload.run(upload::close, failure -> {
            if (failure != null) {
                LOG.warn("Deleting the temporary file of an upload failed: {}", failure.getMessage());
            }
        });
    }

    /** Returns the blob, or null unless it is complete and this peer's login may see it. */
    public @Nullable PinnedBlob find(AttachmentId id) {
        Blob blob = attachments.find(id);
        return blob == null ? null : new PinnedBlob(blob, attachments, loop);
    }

    /**
     * Pins the blob of a handle that the application already has; see {@link Attachments#reclaim}.
     *
     * @throws IbidException {@code store/attachment-not-found}
     */
    public PinnedBlob reclaim(AttachmentId id, boolean wasAdded) {
        Blob blob = attachments.reclaim(id, wasAdded);
        if (blob == null) {
            throw new IbidException(ErrorCode.STORE_ATTACHMENT_NOT_FOUND, "The attachment " + id + " is gone");
        }
        return new PinnedBlob(blob, attachments, loop);
    }

    /**
     * Fetches a blob from any remote peer that has it, unless it is here already. Any thread.
     *
     * @param length the length in the token
     * @param deliveries runs the calls of the observer
     */
    public AttachmentFetch fetch(AttachmentId id, long length, Executor deliveries, AttachmentFetch.Observer observer) {
        AttachmentFetch fetch = new AttachmentFetch(attachments, loop, timers, id, deliveries, observer);
        loop.execute(() -> fetch.start(length));
        return fetch;
    }

    /** Fails all fetches, because the database closes. */
    public void stop() {
        attachments.close(
                new IbidException(ErrorCode.STORE_CLOSED, "The database " + database.databaseId() + " is closed"));
    }
}
