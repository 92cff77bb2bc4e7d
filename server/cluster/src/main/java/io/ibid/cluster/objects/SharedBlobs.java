package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_RETRY_MS;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The attachment files of a database in one term. A file is finished only once the object store has it, and a file that
 * this server lacks is downloaded when it is read. Nothing here deletes from the object store.
 */
final class SharedBlobs implements Blobs {
    /**
     * The limit of concurrent downloads. Each download holds a part in memory, and any number of HTTP requests may
     * start one.
     */
    private static final int DOWNLOADS = 8;

    private final SharedAttachments shared;
    private final LocalFiles files;
    private final Blobs local;
    private final long term;
    private final Semaphore downloads = new Semaphore(DOWNLOADS, true);

    SharedBlobs(SharedAttachments shared, LocalFiles files, long term) {
        this.shared = shared;
        this.files = files;
        this.local = files.blobs();
        this.term = term;
    }

    @Override
    public Writing append() {
        shared.requireStore();
        return new UploadedWriting(local.append());
    }

    @Override
    public @Nullable Reading open(String name) {
        Reading file = local.open(name);
        return file == null && download(name) ? local.open(name) : file;
    }

    @Override
    public long length(String name) {
        long length = local.length(name);
        return length < 0 && download(name) ? local.length(name) : length;
    }

    private boolean download(String name) {
        try {
            if (!downloads.tryAcquire(OBJECT_RETRY_MS.value(), TimeUnit.MILLISECONDS)) {
                throw new IbidException(
                        ErrorCode.CLUSTER_UNAVAILABLE,
                        "cannot download the attachment " + name
                                + ": the object store is busy with others; try again later");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IbidException(
                    ErrorCode.STORE_CLOSED, "the download of the attachment " + name + " was interrupted", e);
        }
        try {
            return isLocal(name) || shared.download(local, name);
        } finally {
            files.suspect(name); // the blob may have been erased meanwhile
            downloads.release();
        }
    }

    @Override
    public boolean isLocal(String name) {
        return local.length(name) >= 0;
    }

    @Override
    public @Nullable String outage() {
        return shared.store().outage();
    }

    @Override
    public void delete(String name) {
        shared.release(name, term);
        files.delete(name);
    }

    @Override
    public Partial partial(String name) {
        shared.requireStore();
        return new UploadedPartial(name, local.partial(name));
    }

    @Override
    public void retain(Predicate<String> isFinished, Predicate<String> isPartial) {
        files.retain(isFinished);
    }

    private final class UploadedWriting implements Writing {
        private final Writing file;

        UploadedWriting(Writing file) {
            this.file = file;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            file.write(bytes, offset, length);
        }

        @Override
        public void finish(String name) {
            files.upload(name, () -> {
                file.finish(name);
                shared.upload(local, name, term);
            });
        }

        @Override
        public void close() {
            file.close();
        }
    }

    private final class UploadedPartial implements Partial {
        private final String name;
        private final Partial file;

        UploadedPartial(String name, Partial file) {
            this.name = name;
            this.file = file;
        }

        @Override
        public long length() {
            return file.length();
        }

        @Override
        public void write(long position, byte[] bytes, int offset, int length) {
            file.write(position, bytes, offset, length);
        }

        @Override
        public int read(long position, byte[] into, int at, int length) {
            return file.read(position, into, at, length);
        }

        @Override
        public void sync() {
            file.sync();
        }

        @Override
        public void finish() {
            files.upload(name, () -> {
                file.finish();
                shared.upload(local, name, term);
            });
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
