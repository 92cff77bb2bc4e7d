package io.ibid.runtime.calls;

import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.attachment.AppAttachmentToken;
import io.ibid.runtime.attachment.AttachmentDriver;
import io.ibid.runtime.attachment.AttachmentFetch;
import io.ibid.runtime.attachment.BlobUpload;
import io.ibid.runtime.attachment.PinnedBlob;
import java.util.function.Consumer;

/** The calls that create, fetch, read and release the attachments of {@link AttachmentHandles}. Loop only. */
final class AttachmentCalls {
    private static final int READ_BYTES_MAX = 64 << 20;

    private final AttachmentDriver driver;
    private final AttachmentHandles handles;

    /** A large attachment must delay neither writes nor sync. */
    private final Offload offload;

    AttachmentCalls(Engine engine, AttachmentHandles handles) {
        this.driver = engine.attachments();
        this.handles = handles;
        this.offload = engine.host().readers();
    }

    void register(Calls calls) {
        calls.register("attachments.create", this::create);
        calls.register("attachments.fetch", this::fetch);
        calls.register("attachments.read", this::read);
        calls.register("attachments.release", request -> {
            handles.release(request);
            request.reply(Value.NULL);
        });
        calls.onDisconnect(handles::releaseAllOf);
    }

    /** A host that has files intercepts the requests that have only a path. */
    private void create(Call request) {
        if (request.has("path") || !request.has("bytes")) {
            throw new IbidException(ErrorCode.VALIDATION, "An attachment needs either `path` or `bytes`");
        }
        byte[] bytes = request.bytes("bytes");
        handles.create(request, (done, failed) -> add(bytes, done, failed));
    }

    private void add(byte[] bytes, Consumer<PinnedBlob> done, Consumer<Throwable> failed) {
        BlobUpload upload = driver.upload();
        Consumer<Throwable> abandon = cause -> {
            driver.closeSoon(upload);
            failed.accept(cause);
        };
        Runnable write = () -> {
            upload.write(bytes, 0, bytes.length);
            upload.finish();
        };
        offload.run(write, failure -> {
            if (failure != null) {
                abandon.accept(hasCode(failure, ErrorCode.STORE_BACKEND) ? notStored(failure) : failure);
                return;
            }
            driver.add(
                    upload,
                    blob -> {
                        driver.closeSoon(upload);
                        done.accept(blob);
                    },
                    cause -> abandon.accept(hasCode(cause, ErrorCode.STORE_CLOSED) ? cause : notStored(cause)));
        });
    }

    private static boolean hasCode(Throwable cause, ErrorCode code) {
        return cause instanceof IbidException known && known.code() == code;
    }

    private static IbidException notStored(Throwable cause) {
        return new IbidException(
                ErrorCode.STORE_FAILED_TO_CREATE_ATTACHMENT,
                "Cannot store the attachment: " + cause.getMessage(),
                cause);
    }

    private void fetch(Call watch) {
        AppAttachmentToken token = AppAttachmentToken.require(watch.arguments().get("token"));
        FetchEvents events = new FetchEvents(watch, token, handles.reserve(watch));
        watch.onCancel(driver.fetch(token.id(), token.length(), Runnable::run, events)::close);
    }

    private void read(Call request) {
        long offset = request.has("offset") ? request.integer("offset", 0, Long.MAX_VALUE) : 0;
        long wanted = request.has("count") ? request.integer("count", 0, Long.MAX_VALUE) : Long.MAX_VALUE;
        long count = Math.clamp(handles.blobOf(request).length() - offset, 0L, wanted);
        if (count > READ_BYTES_MAX) {
            throw Fields.invalid("count", "at most " + READ_BYTES_MAX + "; read this attachment in parts");
        }
        PinnedBlob blob = handles.blobOf(request).duplicate(); // the client may release its handle before the reply
        Offloaded.<Value>run(
                offload,
                () -> {
                    try (blob) {
                        return new Value.Binary(count == 0 ? new byte[0] : blob.read(offset, (int) count));
                    }
                },
                bytes -> replyWithinHeap(request, bytes),
                request::fail);
    }

    /** Encoding copies the bytes. A full heap must not reach the loop, which would take it for a broken invariant. */
    private static void replyWithinHeap(Call request, Value bytes) {
        try {
            request.reply(bytes);
        } catch (OutOfMemoryError e) {
            request.fail(e);
        }
    }

    private record FetchEvents(Call watch, AppAttachmentToken token, AttachmentHandles.Handle handle)
            implements AttachmentFetch.Observer {
        @Override
        public void progress(long bytes, long length) {
            watch.emit(
                    event("Progress").with("downloadedBytes", Value.of(bytes)).with("totalBytes", Value.of(length)));
        }

        @Override
        public void completed(PinnedBlob blob) {
            handle.fill(blob);
            watch.emit(
                    event("Completed").with("token", AttachmentToken.of(blob.id(), blob.length(), token.metadata())));
        }

        @Override
        public void deleted() {
            handle.release();
            watch.emit(event("Deleted"));
        }

        @Override
        public void failed(Throwable cause) {
            handle.release();
            watch.fail(cause);
        }

        private static Value.Struct event(String type) {
            return Value.Struct.EMPTY.with("type", Value.of(type));
        }
    }
}
