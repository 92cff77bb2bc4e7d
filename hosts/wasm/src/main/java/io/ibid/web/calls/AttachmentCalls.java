package io.ibid.web.calls;

import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.attachment.AttachmentDriver;
import io.ibid.runtime.attachment.PinnedBlob;
import io.ibid.runtime.attachment.Token;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.FetchEvents;
import io.ibid.runtime.calls.Offloaded;
import io.ibid.runtime.calls.WatchKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * The calls that fetch, pin and read attachments. Each handle of a client has a watch that pins its blob. Loop only.
 */
final class AttachmentCalls {
    private static final int READ_BYTES_MAX = 16 << 20;

    private final AttachmentDriver attachments;
    private final Offload transfers;
    private final Map<WatchKey, PinnedBlob> pinned = new LinkedHashMap<>();

    AttachmentCalls(Engine engine) {
        this.attachments = engine.attachments();
        this.transfers = engine.env().transfers();
    }

    void register(Calls calls) {
        calls.register("attachments.fetch", this::fetch);
        calls.register("attachments.pin", this::pin);
        calls.register("attachments.read", this::read);
    }

    private void pin(Call watch) {
        PinnedBlob blob = attachments.reclaim(Token.require(watch.arguments()).id(), watch.flag("wasAdded"));
        pinned.put(WatchKey.of(watch), blob);
        watch.onCancel(() -> {
            pinned.remove(WatchKey.of(watch));
            blob.close();
        });
    }

    /** Replies with null if the pin has failed. */
    private void read(Call request) {
        PinnedBlob blob = pinned.get(WatchKey.inArgument(request, "pin"));
        long offset = request.integer("offset");
        long count = request.integer("count");
        if (offset < 0 || count < 0 || count > READ_BYTES_MAX) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "`offset` must not be negative, and `count` must be from 0 to " + READ_BYTES_MAX);
        }
        if (blob == null) {
            request.reply(Value.NULL);
            return;
        }
        PinnedBlob reading = blob.duplicate(); // the client may cancel its pin before the read has run
        Offloaded.<Value>run(
                transfers,
                () -> {
                    try (reading) {
                        return new Value.Binary(reading.read(offset, (int) count));
                    }
                },
                request::reply,
                request::fail);
    }

    /** The watch keeps a complete blob, because the client pins it for its handle before it cancels the fetch. */
    private void fetch(Call watch) {
        BiFunction<PinnedBlob, Value.Struct, Value> keep = (blob, event) -> {
            watch.onCancel(blob::close);
            return event;
        };
        new FetchEvents(watch, keep, () -> {}).start(attachments, Token.require(watch.arguments()));
    }
}
