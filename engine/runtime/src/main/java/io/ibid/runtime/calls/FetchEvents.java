package io.ibid.runtime.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.attachment.AttachmentDriver;
import io.ibid.runtime.attachment.AttachmentFetch;
import io.ibid.runtime.attachment.PinnedBlob;
import io.ibid.runtime.attachment.Token;
import java.util.function.BiFunction;

/**
 * Sends the events of the watch {@code attachments.fetch}. Loop only.
 *
 * @param onCompleted takes over the blob, and returns the given event with the host's own fields
 * @param onLost runs before the watch reports that the fetch has ended without a blob
 */
public record FetchEvents(Call watch, BiFunction<PinnedBlob, Value.Struct, Value> onCompleted, Runnable onLost)
        implements AttachmentFetch.Observer {
    /** Fetches the blob of a token until the watch is cancelled. */
    public void start(AttachmentDriver attachments, Token token) {
        watch.onCancel(attachments.fetch(token.id(), token.length(), Runnable::run, this)::close);
    }

    @Override
    public void progress(long bytes, long length) {
        watch.emit(event("Progress").with("downloadedBytes", Value.of(bytes)).with("totalBytes", Value.of(length)));
    }

    @Override
    public void completed(PinnedBlob blob) {
        watch.emit(onCompleted.apply(blob, event("Completed")));
    }

    @Override
    public void deleted() {
        onLost.run();
        watch.emit(event("Deleted"));
    }

    @Override
    public void failed(Throwable cause) {
        onLost.run();
        watch.fail(cause);
    }

    private static Value.Struct event(String type) {
        return Value.Struct.EMPTY.with("type", Value.of(type));
    }
}
