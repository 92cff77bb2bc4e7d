package io.ibid;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.runtime.attachment.AttachmentStore;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.runtime.attachment.AppAttachmentToken;
import io.ibid.runtime.attachment.AttachmentFetch;
import io.ibid.runtime.attachment.PinnedBlob;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The attachments of one database, for both the asynchronous and the blocking API. Thread-safe. */
final class StoreAttachments {
    private static final Logger LOG = Logs.of(StoreAttachments.class);

    private final AttachmentStore store;
    private final Set<DittoAttachmentFetcher> fetchers = ConcurrentHashMap.newKeySet();

    StoreAttachments(AttachmentStore store) {
        this.store = store;
    }

    static Path path(String text) throws DittoException {
        try {
            return AttachmentStore.pathOf(Objects.requireNonNull(text, "path"));
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    DittoAttachment create(Path file, @Nullable Map<String, ?> metadata) throws DittoException {
        return create(() -> store.add(Objects.requireNonNull(file, "path")), metadata);
    }

    DittoAttachment create(InputStream in, @Nullable Map<String, ?> metadata) throws DittoException {
        Objects.requireNonNull(in, "stream");
        try {
            return create(() -> store.add(in), metadata);
        } finally {
            MainThread.runOff(() -> closeSource(in));
        }
    }

    private static void closeSource(InputStream in) {
        try {
            in.close();
        } catch (IOException e) {
            LOG.warn("Cannot close the stream of a new attachment: {}", e.getMessage());
        }
    }

    private static DittoAttachment create(Supplier<HeldBlob> adding, @Nullable Map<String, ?> metadata)
            throws DittoException {
        try {
            Value.Struct noted = AppAttachmentToken.checkedMetadata(PlainValues.arguments(metadata));
            HeldBlob content = MainThread.callOff(adding);
            return new DittoAttachment(content, DittoAttachmentToken.of(content.id(), content.length(), noted));
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /** Returns the fetches that are in flight. */
    Set<DittoAttachmentFetcher> fetchers() {
        fetchers.removeIf(DittoAttachmentFetcher::isClosed);
        return Set.copyOf(fetchers);
    }

    /** Fetches the attachment of a token in the form in which a document holds it. */
    CompletableFuture<DittoAttachmentFetchResult> fetch(
            Map<String, ?> token, @Nullable DittoAttachmentFetchProgressHandler progress) {
        Objects.requireNonNull(token, "token");
        try {
            return fetch(DittoAttachmentToken.of(token), progress);
        } catch (DittoException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback that ends the wait cannot fail
    CompletableFuture<DittoAttachmentFetchResult> fetch(
            DittoAttachmentToken token, @Nullable DittoAttachmentFetchProgressHandler progress) {
        CompletableFuture<DittoAttachmentFetchResult> stage = new CompletableFuture<>();
        AttachmentFetch.Observer observer = new AttachmentFetch.Observer() {
            @Override
            public void progress(long bytes, long length) throws Exception {
                if (progress != null) {
                    progress.onProgress(DittoULong.of(bytes), DittoULong.of(length));
                }
            }

            @Override
            public void completed(PinnedBlob blob) {
                DittoAttachment attachment = new DittoAttachment(store.hold(blob), token);
                if (!stage.complete(new DittoAttachmentFetchResult.Completed(attachment))) {
                    attachment.close();
                }
            }

            @Override
            public void deleted() {
                stage.complete(new DittoAttachmentFetchResult.Deleted());
            }

            @Override
            public void failed(Throwable cause) {
                stage.completeExceptionally(cause instanceof IbidException known ? DittoException.of(known) : cause);
            }
        };
        try {
            DittoAttachmentFetcher fetcher = start(
                    token,
                    observer,
                    () -> stage.completeExceptionally(DittoException.of(
                            "store/failed-to-fetch-attachment",
                            "The fetch of the attachment " + token.getId() + " was closed",
                            null)));
            stage.whenComplete((result, failure) -> {
                if (stage.isCancelled()) {
                    fetcher.stop();
                }
                fetchers.remove(fetcher);
            });
        } catch (DittoException e) {
            stage.completeExceptionally(e);
        }
        return stage;
    }

    DittoAttachmentFetcher fetch(DittoAttachmentToken token, DittoAttachmentFetchEventHandler handler)
            throws DittoException {
        Objects.requireNonNull(handler, "handler");
        AttachmentFetch.Observer observer = new AttachmentFetch.Observer() {
            @Override
            public void progress(long bytes, long length) throws Exception {
                handler.onFetchEvent(new DittoAttachmentFetchEvent.Progress(bytes, length));
            }

            @Override
            public void completed(PinnedBlob blob) throws Exception {
                handler.onFetchEvent(
                        new DittoAttachmentFetchEvent.Completed(new DittoAttachment(store.hold(blob), token)));
            }

            @Override
            public void deleted() throws Exception {
                handler.onFetchEvent(new DittoAttachmentFetchEvent.Deleted());
            }

            @Override
            public void failed(Throwable cause) {
                LOG.error("Fetching attachment {} failed: {}", token.getId(), cause.getMessage());
            }
        };
        return start(token, observer, () -> {});
    }

    private DittoAttachmentFetcher start(DittoAttachmentToken token, AttachmentFetch.Observer observer, Runnable onStop)
            throws DittoException {
        try {
            AttachmentFetch task = store.fetch(token.id(), token.length(), observer);
            DittoAttachmentFetcher[] self = new DittoAttachmentFetcher[1];
            DittoAttachmentFetcher fetcher = new DittoAttachmentFetcher(token, task, () -> {
                fetchers.remove(self[0]);
                onStop.run();
            });
            self[0] = fetcher;
            fetchers.add(fetcher);
            return fetcher;
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }
}
