package io.ibid.core.attachment.fetch;

import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_SCAN_ROWS;

import io.ibid.core.attachment.store.Inventory;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One pass over all references, which finds the blobs that are missing here. A worker reads a page at a time. Loop
 * only.
 */
final class Sweep {
    private static final Logger LOG = Logs.of(Sweep.class);

    /** Sweeps take at most a tenth of one worker's time, however often peers connect. */
    private static final int REST_PER_SCAN_TIME = 9;

    private enum Phase {
        BETWEEN_PAGES,
        READING,
        ALL_READ,
        FAILED
    }

    private final Inventory inventory;
    private final Set<AttachmentPeer> peers;
    private final Runnable onPage;
    private final Queue<AttachmentId> missing = new ArrayDeque<>();

    private Phase phase = Phase.BETWEEN_PAGES;
    private @Nullable AttachmentId lastRead;
    private long found;
    private long scanMs;

    /** @param onPage called when {@link #poll} may return more, or the sweep has ended */
    Sweep(Inventory inventory, Collection<AttachmentPeer> peers, Runnable onPage) {
        this.inventory = inventory;
        this.peers = new LinkedHashSet<>(peers);
        this.onPage = onPage;
    }

    /** Returns the peers to ask. */
    Set<AttachmentPeer> peers() {
        return peers;
    }

    /** Returns the next missing blob, or null if none is known yet or the sweep has ended. */
    @Nullable
    AttachmentId poll() {
        if (missing.isEmpty() && phase == Phase.BETWEEN_PAGES) {
            readPage();
        }
        return missing.poll();
    }

    boolean isDone() {
        return phase == Phase.ALL_READ && missing.isEmpty();
    }

    boolean hasFailed() {
        return phase == Phase.FAILED;
    }

    boolean hasFoundAny() {
        return found > 0;
    }

    /** Returns how long to pause before the next sweep. */
    long restMs() {
        return REST_PER_SCAN_TIME * scanMs;
    }

    private void readPage() {
        phase = Phase.READING;
        long startMs = inventory.env.clock().monotonicMs();
        AttachmentId after = lastRead;
        List<AttachmentId> page = new ArrayList<>();
        List<AttachmentId> absent = new ArrayList<>();
        Runnable read = () -> {
            page.addAll(inventory.referenced(after, ATTACHMENT_SCAN_ROWS.intValue()));
            page.stream().filter(id -> inventory.blob(id) == null).forEach(absent::add);
        };
        inventory.env.offload().run(read, failure -> {
            if (failure instanceof IbidException known && known.code() == ErrorCode.STORE_CLOSED) {
                return;
            }
            if (failure == null) {
                scanMs += inventory.env.clock().monotonicMs() - startMs;
                accept(page, absent);
            } else {
                LOG.warn("Cannot look for missing attachments: {}", failure.getMessage());
                phase = Phase.FAILED;
            }
            onPage.run();
        });
    }

    private void accept(List<AttachmentId> page, List<AttachmentId> absent) {
        missing.addAll(absent);
        found += absent.size();
        if (ATTACHMENT_SCAN_ROWS.isReachedBy(page.size())) {
            lastRead = page.getLast();
            phase = Phase.BETWEEN_PAGES;
        } else {
            phase = Phase.ALL_READ;
        }
    }
}
