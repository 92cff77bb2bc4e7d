package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.runtime.attachment.AppAttachmentToken;
import io.ibid.runtime.attachment.PinnedBlob;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The handles with which clients keep blobs on the device. A call names one in its argument {@code handle}. The client
 * chooses that number, and so can release a handle even after abandoning the call that fills it. Loop only.
 */
public final class AttachmentHandles {
    /** One handle is allowed per this many bytes of heap, so all handles take about an eighth of the heap. */
    private static final int HEAP_BYTES_PER_HANDLE = 4_096;

    private final Map<WatchKey, Handle> handles = new LinkedHashMap<>();
    private final long handlesMax;

    AttachmentHandles(long heapBytes) {
        this.handlesMax = heapBytes / HEAP_BYTES_PER_HANDLE;
    }

    /** Returns a new handle, which is released if the call is cancelled before it is filled. */
    public Handle reserve(Call call) {
        Handle handle = new Handle(keyOf(call));
        if (handles.size() >= handlesMax) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    handles.size()
                            + " attachments are open, which is the most that the engine's heap allows. Close some");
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

    /** Answers {@code attachments.create}. {@code add} stores the data, and then calls one of its arguments on the loop. */
    public void create(Call request, BiConsumer<Consumer<PinnedBlob>, Consumer<Throwable>> add) {
        Value.Struct metadata = AppAttachmentToken.checkedMetadata(request.struct("metadata"));
        Handle handle = reserve(request);
        add.accept(
                blob -> {
                    handle.fill(blob);
                    request.reply(AttachmentToken.of(blob.id(), blob.length(), metadata));
                },
                cause -> {
                    handle.release();
                    request.fail(cause);
                });
    }

    /** Returns the blob, which stays the handle's. Throws {@code store/attachment-not-found} if it has none. */
    public PinnedBlob blobOf(Call request) {
        WatchKey key = keyOf(request);
        Handle handle = handles.get(key);
        if (handle == null || handle.blob == null) {
            throw new IbidException(
                    ErrorCode.STORE_ATTACHMENT_NOT_FOUND,
                    "The attachment with the handle " + key.id() + " was closed, or is not complete");
        }
        return handle.blob;
    }

    /** Idempotent. */
    public void release(Call call) {
        Handle handle = handles.get(keyOf(call));
        if (handle != null) {
            handle.release();
        }
    }

    void releaseAllOf(String client) {
        for (Handle handle : List.copyOf(handles.values())) {
            if (handle.key.client().equals(client)) {
                handle.release();
            }
        }
    }

    private static WatchKey keyOf(Call call) {
        return WatchKey.inArgument(call, "handle");
    }

    /** One handle of one client. */
    public final class Handle {
        private final WatchKey key;

        /** Null until the blob is complete. */
        private @Nullable PinnedBlob blob;

        private Handle(WatchKey key) {
            this.key = key;
        }

        /** Takes over the blob, and closes it if this handle was released. */
        public void fill(PinnedBlob complete) {
            blob = complete;
            if (!equals(handles.get(key))) {
                complete.close();
            }
        }

        public void release() {
            handles.remove(key, this);
            if (blob != null) {
                blob.close();
            }
        }
    }
}
