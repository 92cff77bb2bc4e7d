package io.ibid.bridge.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.AttachmentStore;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.runtime.attachment.AttachmentDriver;
import io.ibid.runtime.attachment.PinnedBlob;
import io.ibid.runtime.attachment.Token;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.FetchEvents;
import io.ibid.runtime.calls.Fields;
import io.ibid.runtime.calls.WatchKey;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls {@code attachments.*}. A handle keeps a blob on the device. The client chooses the handle's number, and so
 * can release the handle even after abandoning the call that fills it. Loop only.
 */
final class AttachmentCalls {
    static final int READ_BYTES_MAX = 64 << 20;

    /** One handle is allowed per this many bytes of heap, so all handles take about an eighth of the heap. */
    private static final int HEAP_BYTES_PER_HANDLE = 4_096;

    private final AttachmentStore store;
    private final AttachmentDriver driver;
    private final Executor loop;
    private final Workers workers;
    private final Map<WatchKey, Handle> handles = new HashMap<>();

    AttachmentCalls(OpenDatabase database, Workers workers) {
        this.store = database.attachments();
        this.driver = database.engine().attachments();
        this.loop = database.engine().loop();
        this.workers = workers;
    }

    void register(Calls calls) {
        calls.register("attachments.create", this::create);
        calls.register("attachments.fetch", this::fetch);
        calls.register("attachments.read", this::read);
        calls.register("attachments.copy", this::copy);
        calls.register("attachments.release", this::release);
        calls.onDisconnect(client -> List.copyOf(handles.values()).stream()
                .filter(handle -> handle.key.client().equals(client))
                .forEach(Handle::release));
    }

    private void create(Call request) {
        Value.Struct metadata = Token.checkedMetadata(request.struct("metadata"));
        Supplier<HeldBlob> adding = sourceOf(request);
        Handle handle = reserve(request);
        workers.useFiles(
                request,
                () -> {
                    try {
                        return adding.get();
                    } catch (RuntimeException | Error e) {
                        loop.execute(handle::release);
                        throw e;
                    }
                },
                blob -> {
                    handle.fill(blob);
                    request.reply(AttachmentToken.of(blob.id(), blob.length(), metadata));
                });
    }

    private Supplier<HeldBlob> sourceOf(Call request) {
        if (request.has("path") == request.has("bytes")) {
            throw new IbidException(ErrorCode.VALIDATION, "An attachment needs either `path` or `bytes`");
        }
        if (request.has("bytes")) {
            byte[] bytes = request.bytes("bytes");
            return () -> store.add(new ByteArrayInputStream(bytes));
        }
        String path = request.text("path");
        return () -> store.add(AttachmentStore.pathOf(path));
    }

    private Handle reserve(Call call) {
        Handle handle = new Handle(WatchKey.inArgument(call, "handle"));
        if (handles.size() >= Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_HANDLE) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    handles.size() + " attachments are open. Close some, or raise the heap with ibid_set_heap_limit");
        }
        if (handles.putIfAbsent(handle.key, handle) != null) {
            throw Fields.invalid("handle", "a number that is not in use, unlike " + handle.key.id());
        }
        call.onCancel(() -> {
            if (handle.blob == null) {
                handle.release();
            }
        });
        return handle;
    }

    private void fetch(Call watch) {
        Token token = Token.require(watch.arguments().get("token"));
        Handle handle = reserve(watch);
        BiFunction<PinnedBlob, Value.Struct, Value> fill = (blob, event) -> {
            handle.fill(store.hold(blob));
            return event.with("token", AttachmentToken.of(blob.id(), blob.length(), token.metadata()));
        };
        new FetchEvents(watch, fill, handle::release).start(driver, token);
    }

    private void read(Call request) {
        long offset = request.has("offset") ? Arguments.integer(request, "offset", 0, Long.MAX_VALUE) : 0;
        long wanted = request.has("count") ? Arguments.integer(request, "count", 0, Long.MAX_VALUE) : Long.MAX_VALUE;
        long count = Math.clamp(blobOf(request).length() - offset, 0, wanted);
        if (count > READ_BYTES_MAX) {
            throw Fields.invalid("count", "at most " + READ_BYTES_MAX + "; read this attachment in parts");
        }
        withBlob(request, blob -> new Value.Binary(count == 0 ? new byte[0] : blob.read(offset, (int) count)));
    }

    private void copy(Call request) {
        Path file = Arguments.path(request, "path");
        withBlob(request, blob -> {
            blob.copyTo(file);
            return Value.NULL;
        });
    }

    /** The work has a pin of its own, because the client may release its handle before the reply. */
    private void withBlob(Call request, Function<HeldBlob, Value> work) {
        HeldBlob blob = blobOf(request).duplicate();
        workers.useFiles(
                request,
                () -> {
                    try (blob) {
                        return work.apply(blob);
                    }
                },
                request::reply);
    }

    private HeldBlob blobOf(Call request) {
        WatchKey key = WatchKey.inArgument(request, "handle");
        Handle handle = handles.get(key);
        if (handle == null || handle.blob == null) {
            throw new IbidException(
                    ErrorCode.STORE_ATTACHMENT_NOT_FOUND,
                    "The attachment with the handle " + key.id() + " was closed, or is not complete");
        }
        return handle.blob;
    }

    private void release(Call request) {
        Handle handle = handles.get(WatchKey.inArgument(request, "handle"));
        if (handle != null) {
            handle.release();
        }
        request.reply(Value.NULL);
    }

    private final class Handle {
        private final WatchKey key;

        /** Null until the blob is complete. */
        private @Nullable HeldBlob blob;

        Handle(WatchKey key) {
            this.key = key;
        }

        /** Takes over the blob, and closes it if this handle was released. */
        void fill(HeldBlob complete) {
            blob = complete;
            if (!equals(handles.get(key))) {
                complete.close();
            }
        }

        void release() {
            handles.remove(key, this);
            if (blob != null) {
                blob.close();
            }
        }
    }
}
