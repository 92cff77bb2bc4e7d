package io.ibid.cluster.objects;

import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_SCAN_ROWS;

import io.ibid.cluster.replica.ConfirmedSnapshot;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Downloads the attachment files that a replica lacks, so that a follower is warm and its folder passes the integrity
 * check. One run at a time.
 */
final class AttachmentMirror implements Runnable {
    /**
     * The pause after a search for missing files, as a multiple of its duration. So searching takes at most a fiftieth
     * of one thread's time.
     */
    private static final int REST_PER_SEARCH = 49;

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    private final Replica replica;
    private final SharedAttachments attachments;
    private final LocalFiles files;
    private final Blobs local;

    /** The replica's offset when it last had all files. */
    private long completeAtOffset = -1;

    private long dueNanos = System.nanoTime();
    private @Nullable IbidException firstLoss;

    AttachmentMirror(Replica replica, SharedAttachments attachments, LocalFiles files) {
        this.replica = replica;
        this.attachments = attachments;
        this.files = files;
        this.local = files.blobs();
    }

    @Override
    public void run() {
        ReplicaStatus status = replica.status();
        boolean isCaughtUp =
                status.state() == ReplicaStatus.State.FOLLOWING || status.state() == ReplicaStatus.State.LEADING;
        if (!isCaughtUp || status.offset() == completeAtOffset || System.nanoTime() - dueNanos < 0) {
            return;
        }
        firstLoss = null;
        long searchNanos = mirrorAll();
        dueNanos = System.nanoTime() + REST_PER_SEARCH * searchNanos;
        if (firstLoss != null) {
            throw firstLoss;
        }
        completeAtOffset = status.offset();
    }

    /** Downloads all missing files, and returns the nanoseconds spent searching for them. */
    private long mirrorAll() {
        long searchNanos = 0;
        AttachmentId last = null;
        while (true) {
            long start = System.nanoTime();
            List<BlobTable.Entry> page = headsAfter(last);
            List<BlobTable.Entry> missing =
                    page.stream().filter(this::isMissing).toList();
            searchNanos += System.nanoTime() - start;
            missing.forEach(entry -> download(entry.id()));
            if (!ATTACHMENT_SCAN_ROWS.isReachedBy(page.size())) {
                return searchNanos;
            }
            last = page.getLast().id();
        }
    }

    private List<BlobTable.Entry> headsAfter(@Nullable AttachmentId last) {
        try (ConfirmedSnapshot state = replica.localSnapshot()) {
            return state == null ? List.of() : BlobTable.heads(state.snapshot(), last, ATTACHMENT_SCAN_ROWS.intValue());
        }
    }

    private boolean isMissing(BlobTable.Entry entry) {
        BlobTable.Head head = entry.head();
        return head.isWhole() && head.isFile() && local.length(entry.id().toString()) != head.length();
    }

    /**
     * Downloads one blob. If it is lost, the failure is kept for later, so that the other blobs are still downloaded.
     */
    private void download(AttachmentId id) {
        try {
            if (!attachments.download(local, id.toString())) {
                throw new IbidException(ErrorCode.STORE_CORRUPT, "the object store lacks the attachment " + id);
            }
            files.suspect(id.toString()); // it may have been erased meanwhile
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            if (firstLoss == null && !isErased(replica, id)) {
                firstLoss = e;
            }
        }
    }

    /**
     * Returns whether a blob that the object store lacks has lost its row too. Waits for the replica to catch up,
     * because the replica may see the row's removal only after the object is gone.
     */
    static boolean isErased(Replica replica, AttachmentId id) {
        try (ConfirmedSnapshot state = replica.confirmedSnapshot(SNAPSHOT_TIMEOUT)) {
            return !BlobTable.isWhole(state.snapshot(), id);
        }
    }
}
