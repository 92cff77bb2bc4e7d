package io.ibid.core.attachment.fetch;

import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_SCAN_ROWS;

import io.ibid.core.attachment.store.Inventory;
import io.ibid.core.env.CheckedPhase;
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

    private sealed interface Phase extends CheckedPhase<Phase> {
        /** @param after the blob behind which the next page starts; null for the first page */
        record BetweenPages(@Nullable AttachmentId after) implements Phase {}

        record Reading() implements Phase {}

        record AllRead() implements Phase {}

        record Failed() implements Phase {}

        @Override
        default boolean canBecome(Phase next) {
            return next instanceof Reading ? this instanceof BetweenPages : this instanceof Reading;
        }

        @Override
        default boolean isOnHotPath() {
            return true;
        }
    }

    private final Inventory inventory;
    private final Set<AttachmentPeer> peers;
    private final Runnable onPage;
    private final Queue<AttachmentId> missing = new ArrayDeque<>();

    private Phase phase = new Phase.BetweenPages(null);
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
        if (missing.isEmpty() && phase instanceof Phase.BetweenPages between) {
            readPage(between.after());
        }
        return missing.poll();
    }

    boolean isDone() {
        return phase instanceof Phase.AllRead && missing.isEmpty();
    }

    boolean hasFailed() {
        return phase instanceof Phase.Failed;
    }

    boolean hasFoundAny() {
        return found > 0;
    }

    /** Returns how long to pause before the next sweep. */
    long restMs() {
        return REST_PER_SCAN_TIME * scanMs;
    }

    private void readPage(@Nullable AttachmentId after) {
        phase = phase.transitionTo(new Phase.Reading(), this);
        long startMs = inventory.env.clock().monotonicMs();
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
                phase = phase.transitionTo(new Phase.Failed(), this);
            }
            onPage.run();
        });
    }

    private void accept(List<AttachmentId> page, List<AttachmentId> absent) {
        missing.addAll(absent);
        found += absent.size();
        if (ATTACHMENT_SCAN_ROWS.isReachedBy(page.size())) {
            phase = phase.transitionTo(new Phase.BetweenPages(page.getLast()), this);
        } else {
            phase = phase.transitionTo(new Phase.AllRead(), this);
        }
    }

    @Override
    public String toString() {
        return "sweep " + phase.name() + " found=" + found;
    }
}
