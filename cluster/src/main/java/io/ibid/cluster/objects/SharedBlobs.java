package io.ibid.cluster.objects;

import io.ibid.core.env.Blobs;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The attachment files of a database in one term. A file is finished only once the object store has it, and a file that this server lacks is
 * downloaded when it is read. Nothing here deletes from the object store.
 */
final class SharedBlobs implements Blobs {
    private final SharedAttachments shared;
    private final Blobs local;
    private final long term;

    SharedBlobs(SharedAttachments shared, Blobs local, long term) {
        this.shared = shared;
        this.local = local;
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
        return file == null && shared.download(local, name) ? local.open(name) : file;
    }

    @Override
    public long length(String name) {
        long length = local.length(name);
        return length < 0 && shared.download(local, name) ? local.length(name) : length;
    }

    @Override
    public void delete(String name) {
        local.delete(name);
        shared.release(name, term);
    }

    @Override
    public Partial partial(String name) {
        shared.requireStore();
        return new UploadedPartial(name, local.partial(name));
    }

    /** Keeps no partial file: the rows that say which chunks it has may describe another server's file. */
    @Override
    public void retain(Predicate<String> isFinished, Predicate<String> isPartial) {
        local.retain(isFinished, name -> false);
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
            file.finish(name);
            shared.upload(local, name, term);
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
            file.finish();
            shared.upload(local, name, term);
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
