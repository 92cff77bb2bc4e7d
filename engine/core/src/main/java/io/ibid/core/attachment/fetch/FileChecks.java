package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.ChunkLayout;
import io.ibid.core.env.Env;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads the file of a blob before a device's first fetch of it completes. A damaged or missing file then counts as
 * missing at once, and the same fetch replaces it. Loop only.
 */
public final class FileChecks {
    /** Of a longer file only the last chunk is read, which shows whether the file is gone or truncated. */
    private static final int WHOLE_FILE_BYTES = 8 << 20;

    private static final int REMEMBERED = 4_096;

    private record Waiting(AttachmentId id, FetchListener listener) {}

    private final Env env;
    private final Set<AttachmentId> checked = new LinkedHashSet<>();
    private final List<Waiting> waiting = new ArrayList<>();

    public FileChecks(Env env) {
        this.env = env;
    }

    public boolean isDue(Blob blob) {
        return blob.length() > BlobTable.CONTENT_BYTES_MAX && !checked.contains(blob.id());
    }

    /**
     * Reads a pinned blob, which reports any damage itself.
     *
     * @param release runs in any case
     * @param next runs after {@code release}, unless the listener was cancelled
     */
    public void check(Blob blob, FetchListener listener, Runnable release, Runnable next) {
        Waiting fetch = new Waiting(blob.id(), listener);
        waiting.add(fetch);
        // The report of damage is a timer too, so it runs first. The app's own read meets any other failure again.
        env.offload()
                .run(
                        () -> read(blob),
                        failure -> env.timers().after(0, () -> {
                            trust(blob.id());
                            release.run();
                            if (waiting.remove(fetch)) {
                                next.run();
                            }
                        }));
    }

    /** Notes that the file needs no check, because it was just read or written. */
    public void trust(AttachmentId id) {
        if (checked.add(id) && checked.size() > REMEMBERED) {
            checked.remove(checked.iterator().next());
        }
    }

    private static void read(Blob blob) {
        int chunks = new ChunkLayout(blob.length()).chunks();
        byte[] buffer = new byte[ChunkLayout.CHUNK_BYTES];
        try (Blob.Opened file = blob.open()) {
            for (int chunk = blob.length() > WHOLE_FILE_BYTES ? chunks - 1 : 0; chunk < chunks; chunk++) {
                file.readChunk(chunk, buffer, 0);
            }
        }
    }

    public void cancel(AttachmentId id, FetchListener listener) {
        waiting.remove(new Waiting(id, listener));
    }

    public void close(IbidException cause) {
        List<Waiting> failed = List.copyOf(waiting);
        waiting.clear();
        failed.forEach(fetch -> fetch.listener.failed(cause));
    }
}
