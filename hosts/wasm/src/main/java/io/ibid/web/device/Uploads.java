package io.ibid.web.device;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.Upload;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.WatchKey;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Takes in new attachments. A page opens a watch, sends the chunks as requests, and finishes. The watch then pins the
 * content until it is cancelled. A new leader lacks the earlier chunks: it replies with null, and the page starts over.
 */
final class Uploads {
    private record Receiving(Call watch, Upload upload) {}

    private final Attachments attachments;
    private final Map<WatchKey, Receiving> receiving = new HashMap<>();

    Uploads(Attachments attachments) {
        this.attachments = attachments;
    }

    void register(Calls calls) {
        calls.register("attachments.upload", this::begin);
        calls.register("attachments.write", this::write);
        calls.register("attachments.finish", this::finish);
    }

    private void begin(Call watch) {
        Upload upload = attachments.upload();
        receiving.put(WatchKey.of(watch), new Receiving(watch, upload));
        watch.onCancel(() -> {
            if (receiving.remove(WatchKey.of(watch)) != null) {
                upload.close();
            }
        });
    }

    /** The upload that has all bytes before the request's offset, or null. */
    private @Nullable Receiving continuedBy(Call request) {
        Receiving found = receiving.get(WatchKey.inArgument(request, "upload"));
        return found != null && found.upload().length() == request.integer("offset") ? found : null;
    }

    private void write(Call request) {
        Receiving found = continuedBy(request);
        if (found == null) {
            request.reply(Value.NULL);
            return;
        }
        byte[] bytes = request.bytes("bytes");
        found.upload().write(bytes, 0, bytes.length);
        request.reply(Value.TRUE);
    }

    private void finish(Call request) {
        Receiving found = continuedBy(request);
        if (found == null) {
            request.reply(Value.NULL);
            return;
        }
        Upload upload = found.upload();
        AttachmentId id = upload.finish();
        receiving.remove(WatchKey.of(found.watch()));
        attachments.add(upload, added -> {
            upload.close();
            if (added instanceof Attachments.Added.Failed(Throwable cause)) {
                request.fail(cause);
            } else {
                found.watch().onCancel(() -> attachments.unpin(id));
                request.reply(AttachmentToken.of(id, upload.length(), Value.Struct.EMPTY));
            }
        });
    }
}
