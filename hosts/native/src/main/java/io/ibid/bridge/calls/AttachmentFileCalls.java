package io.ibid.bridge.calls;

import io.ibid.core.env.Offload;
import io.ibid.peer.runtime.attachment.AttachmentStore;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.attachment.PinnedBlob;
import io.ibid.runtime.calls.AttachmentHandles;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Creates attachments from files, and copies them to files. Loop only. */
record AttachmentFileCalls(AttachmentStore store, AttachmentHandles handles, Offload files) {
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
        String path = request.text("path");
        Supplier<PinnedBlob> add = () -> {
            try (HeldBlob added = store.add(AttachmentStore.pathOf(path))) {
                return added.pin();
            }
        };
        handles.create(request, (done, failed) -> Offloaded.run(files, add, done, failed));
    }

    /** The copy has a pin of its own, because the client may release its handle before the reply. */
    private void copy(Call request) {
        Path file = Arguments.path(request, "path");
        HeldBlob blob = store.hold(handles.blobOf(request).duplicate());
        files.run(
                () -> {
                    try (blob) {
                        blob.copyTo(file);
                    }
                },
                request::end);
    }
}
