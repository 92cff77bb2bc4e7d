package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.store.ObjectThreshold.RELEASED_ATTACHMENTS;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.attachment.store.BlobDigest;
import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blobs of one database in the object store. Thread-safe.
 *
 * <p>Each upload is a file of its own, {@code ID/TERM-NUMBER}, and a leader uploads a blob before it writes the blob's
 * row. So if a confirmed state of term T has no row for a blob, no later row can depend on an upload of an earlier
 * term. Only such uploads are deleted, and the uploads that the leader of T has itself released. However long a deposed
 * leader was paused, it cannot delete an upload that a successor needs.
 */
final class SharedAttachments {
    private static final Logger LOG = LoggerFactory.getLogger(SharedAttachments.class);

    /** The term of uploads by an import or a recovery. It is earlier than the term of every leader. */
    static final long IMPORT_TERM = 0;

    private static final Pattern UPLOAD_NAME =
            Pattern.compile(".*/attachments/([A-Za-z0-9_-]+)/(\\d{1,18})-(\\d{1,18})");
    private static final int BLOCK_BYTES = 64 << 10;

    private final SharedStore store;
    private final String prefix;
    private final AtomicLong uploads = new AtomicLong();

    /** For each blob that this server has deleted as the leader, how many uploads had begun by then. */
    private final Map<Release, Long> released = new ConcurrentHashMap<>();

    private record Release(String content, long term) {}

    /** The blobs that had been released at one moment. */
    record Releases(Map<Release, Long> lastUploads) {}

    SharedAttachments(SharedStore store, String topic) {
        this.store = store;
        this.prefix = store.prefix(topic) + "attachments/";
    }

    SharedStore store() {
        return store;
    }

    /**
     * Checks that the object store can accept a blob. Call it before receiving one, so that no client sends a blob in
     * vain.
     *
     * @throws IbidException {@code cluster/unavailable} during its outage
     */
    void requireStore() {
        store.requireAvailable();
    }

    /**
     * Copies a finished local file into the object store.
     *
     * @throws IbidException {@code store/corrupt} if the file is missing, or its hash does not match its name
     */
    void upload(Blobs local, String content, long term) {
        requireStore();
        SealedFiles.Output out = store.files().create(prefix + content + "/" + term + "-" + uploads.incrementAndGet());
        BlobDigest digest = new BlobDigest();
        try (Blobs.Reading file = local.open(content)) {
            byte[] block = new byte[BLOCK_BYTES];
            for (long at = 0, count = BLOCK_BYTES; file != null && count == BLOCK_BYTES; at += count) {
                count = file.read(at, block, 0, BLOCK_BYTES);
                digest.update(Arrays.copyOf(block, (int) count));
                out.write(block, 0, (int) count);
            }
        }
        if (!digest.finish().toString().equals(content)) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT, "the file of the attachment " + content + " is damaged or missing");
        }
        out.finish();
    }

    /**
     * Copies a blob from the object store into a local file.
     *
     * @return false if the object store has no finished upload of the blob
     * @throws IbidException {@code store/corrupt} if every upload is damaged
     */
    boolean download(Blobs local, String content) {
        SealedFiles files = store.files();
        IbidException damage = null;
        for (String upload : files.list(prefix + content + "/")) {
            try {
                copy(files.open(upload), local, content);
                return true;
            } catch (IbidException e) {
                if (e.code() != ErrorCode.STORE_CORRUPT) {
                    throw e;
                }
                damage = e;
            }
        }
        if (damage != null) {
            throw damage;
        }
        return false;
    }

    /**
     * Uploads the files of a store for this topic, from the local files or else from the objects of the store's old
     * topic.
     *
     * @return a batch that removes the rows of blobs that have no intact copy in either place. With those rows, the
     *     server would acknowledge uploads and offers of the blobs without storing anything
     */
    Batch inherit(Snapshot state, Blobs local, SharedAttachments old) {
        Batch lost = new Batch();
        new StoreCheckpoint(state, state).forEachFile((id, length) -> {
            String content = id.toString();
            if (!isIntact(() -> upload(local, content, IMPORT_TERM))
                    && !isIntact(() -> {
                        old.download(local, content);
                        upload(local, content, IMPORT_TERM);
                    })) {
                LOG.error(
                        "Neither this server nor the object store has the attachment {}, so it is missing until a device or an upload brings it",
                        content);
                BlobTable.removeBlob(state, id, lost);
            }
        });
        return lost;
    }

    private static boolean isIntact(Runnable copying) {
        try {
            copying.run();
            return true;
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            return false;
        }
    }

    private static void copy(InputStream upload, Blobs local, String content) {
        try (upload;
                Blobs.Writing file = local.append()) {
            byte[] block = new byte[BLOCK_BYTES];
            for (int count = upload.read(block); count >= 0; count = upload.read(block)) {
                file.write(block, 0, count);
            }
            file.finish(content);
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot download the attachment " + content + ": " + e, e);
        }
    }

    /** Records that the leader of a term has removed a blob's row. The log may still reject that write. */
    void release(String content, long term) {
        if (!RELEASED_ATTACHMENTS.isReachedBy(released.size())) {
            released.put(new Release(content, term), uploads.get());
        }
    }

    Releases releases() {
        return new Releases(new HashMap<>(released));
    }

    /**
     * Deletes the uploads that no row will ever need.
     *
     * @param confirmed a state that the log has confirmed, taken while this server led in {@code term}
     * @param releases taken before that state
     */
    void collectGarbage(Snapshot confirmed, long term, Releases releases) {
        store.files().deleteIf(prefix, isGarbage(confirmed, term, releases));
        releases.lastUploads().forEach(released::remove);
    }

    /** Works like {@link #collectGarbage}, but checks only the released blobs. */
    void collectReleased(Snapshot confirmed, long term, Releases releases) {
        SealedFiles files = store.files();
        releases.lastUploads().forEach((release, lastUpload) -> {
            files.deleteIf(prefix + release.content() + "/", isGarbage(confirmed, term, releases));
            released.remove(release, lastUpload);
        });
    }

    private static Predicate<String> isGarbage(Snapshot confirmed, long term, Releases releases) {
        return upload -> {
            Matcher name = UPLOAD_NAME.matcher(upload);
            AttachmentId id = name.matches() ? AttachmentId.parse(name.group(1)) : null;
            if (id == null || BlobTable.isWhole(confirmed, id)) {
                return false;
            }
            long uploadTerm = Long.parseLong(name.group(2));
            long lastReleased = releases.lastUploads().getOrDefault(new Release(name.group(1), term), 0L);
            return uploadTerm < term || (uploadTerm == term && Long.parseLong(name.group(3)) <= lastReleased);
        };
    }
}
