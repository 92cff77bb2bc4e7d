package io.ibid.bridge.calls;

import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.AttachmentStore;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.runtime.attachment.Token;
import io.ibid.runtime.calls.AttachmentHandles;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/** Creates attachments from files, and copies them to files. Loop only. */
final class AttachmentFileCalls {
    private final AttachmentStore store;
    private final Executor loop;
    private final AttachmentHandles handles;
    private final Workers workers;

    AttachmentFileCalls(OpenDatabase database, AttachmentHandles handles, Workers workers) {
        this.store = database.attachments();
        this.loop = database.engine().loop();
        this.handles = handles;
        this.workers = workers;
    }

    /** The engine's calls must be registered already. */
    void register(Calls calls) {
        calls.register("attachments.copy", this::copy);
        calls.intercept("attachments.create", (request, fromBytes) -> {
            if (request.has("path") && !request.has("bytes")) {
                create(request);
            } else {
                fromBytes.run();
            }
        });
    }

    private void create(Call request) {
        Value.Struct metadata = Token.checkedMetadata(request.struct("metadata"));
        String path = request.text("path");
        AttachmentHandles.Handle handle = handles.reserve(request);
        workers.useFiles(
                request,
                () -> {
                    try (HeldBlob added = store.add(AttachmentStore.pathOf(path))) {
                        return added.pin();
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

    /** The copy has a pin of its own, because the client may release its handle before the reply. */
    private void copy(Call request) {
        Path file = Arguments.path(request, "path");
        HeldBlob blob = store.hold(handles.blobOf(request).duplicate());
        workers.<Value>useFiles(
                request,
                () -> {
                    try (blob) {
                        blob.copyTo(file);
                        return Value.NULL;
                    }
                },
                request::reply);
    }
}
