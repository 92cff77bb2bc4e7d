package io.ibid.web.device;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.Content;
import io.ibid.core.attachment.FetchListener;
import io.ibid.core.env.Clock;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.attachment.Token;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.WatchKey;
import io.ibid.runtime.logging.Excerpt;
import java.util.HashMap;
import java.util.Map;

/** Fetches, pins and reads the contents of attachments. Each handle of a page has a watch that pins its content. */
final class Contents {
    private static final long PROGRESS_EVERY_MS = 100;

    private final Attachments attachments;
    private final Clock clock;
    private final Map<WatchKey, Content> pinned = new HashMap<>();

    Contents(Attachments attachments, Clock clock) {
        this.attachments = attachments;
        this.clock = clock;
    }

    void register(Calls calls) {
        calls.register("attachments.fetch", this::fetch);
        calls.register("attachments.pin", this::pin);
        calls.register("attachments.read", this::read);
    }

    private static Token token(Call call) {
        Token token = Token.parse(call.arguments());
        if (token == null) {
            throw new IbidException(
                    ErrorCode.STORE_ATTACHMENT_TOKEN_INVALID,
                    Excerpt.of(Json.write(call.arguments())) + " is not an attachment token");
        }
        return token;
    }

    private void pin(Call watch) {
        AttachmentId id = token(watch).id();
        Content content = attachments.reclaim(id, watch.flag("wasAdded"));
        if (content == null) {
            throw new IbidException(ErrorCode.STORE_ATTACHMENT_NOT_FOUND, "The attachment " + id + " is gone");
        }
        pinned.put(WatchKey.of(watch), content);
        watch.onCancel(() -> {
            pinned.remove(WatchKey.of(watch));
            attachments.unpin(id);
        });
    }

    /** Replies with null if the pin has failed. */
    private void read(Call request) {
        Content content = pinned.get(WatchKey.inArgument(request, "pin"));
        request.reply(
                content == null
                        ? Value.NULL
                        : new Value.Binary(content.read(request.integer("offset"), (int) request.integer("count"))));
    }

    private void fetch(Call watch) {
        Token token = token(watch);
        FetchListener listener = new FetchEvents(watch);
        watch.onCancel(() -> attachments.cancel(token.id(), listener));
        attachments.fetch(token.id(), token.length(), listener);
    }

    private final class FetchEvents implements FetchListener {
        private final Call watch;
        private long nextProgressMs = Long.MIN_VALUE;

        FetchEvents(Call watch) {
            this.watch = watch;
        }

        @Override
        public void progress(long bytes, long length) {
            if (clock.monotonicMs() >= nextProgressMs) {
                nextProgressMs = clock.monotonicMs() + PROGRESS_EVERY_MS;
                watch.emit(event("Progress")
                        .with("downloadedBytes", Value.of(bytes))
                        .with("totalBytes", Value.of(length)));
            }
        }

        /** The page pins the content for its handle before it cancels the fetch. */
        @Override
        public void completed(Content content) {
            watch.onCancel(() -> attachments.unpin(content.id()));
            watch.emit(event("Completed"));
        }

        @Override
        public void deleted() {
            watch.emit(event("Deleted"));
        }

        @Override
        public void failed(Throwable cause) {
            watch.fail(cause);
        }

        private static Value.Struct event(String type) {
            return Value.Struct.EMPTY.with("type", Value.of(type));
        }
    }
}
