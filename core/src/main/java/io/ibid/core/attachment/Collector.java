package io.ibid.core.attachment;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Deletes what nobody needs, every ten minutes: contents that for ten minutes no document has referred to and no handle, stream or fetch
 * has held, and parts that for a day nobody has gone on fetching. Looking for them is a worker's affair; whether one is deleted is
 * decided on the loop and, as to documents, under the write lock. First its rows go, then its file: a file without rows is deleted at the
 * next start. Loop only.
 */
final class Collector {
    private static final Logger LOG = Logs.of(Collector.class);

    private static final long EVERY_MS = 600_000;

    private final Inventory inventory;
    private final Supplier<Published> published;
    private final Writer writer;
    private final Pins pins;
    private final Fetches fetches;
    private final SortedMap<AttachmentId, Long> unneededSinceMs = new TreeMap<>();
    private final Map<AttachmentId, List<Runnable>> leaving = new LinkedHashMap<>();

    /** The contents that were added, and that no document has referred to since. The application may be about to write their tokens. */
    private final SortedSet<AttachmentId> unattached = new TreeSet<>();

    /** The contents that were discarded while something held them. */
    private final SortedSet<AttachmentId> discarded = new TreeSet<>();

    private boolean isStarted;

    /** How many backups are reading the contents. */
    private int pauses;

    private record Candidate(AttachmentId id, BlobTable.Head head, boolean isReferenced) {}

    Collector(Inventory inventory, Supplier<Published> published, Writer writer, Pins pins, Fetches fetches) {
        this.inventory = inventory;
        this.published = published;
        this.writer = writer;
        this.pins = pins;
        this.fetches = fetches;
    }

    /** From now on it runs by itself. */
    void start() {
        isStarted = true;
        inventory.env.timers().after(EVERY_MS, () -> {
            start();
            look();
        });
    }

    /** Begins no further deletion until {@link #resume}, and calls back when none is in flight. */
    void pause(Runnable paused) {
        pauses++;
        afterDeletions(paused);
    }

    private void afterDeletions(Runnable task) {
        if (leaving.isEmpty()) {
            task.run();
        } else {
            leaving.values().iterator().next().add(() -> afterDeletions(task));
        }
    }

    void resume() {
        pauses--;
        List.copyOf(discarded).forEach(this::discard);
    }

    private void look() {
        List.copyOf(discarded).forEach(this::discard);
        List<Candidate> found = new ArrayList<>();
        inventory.env.offload().run(() -> scan(found), failure -> {
            if (failure == null) {
                found.forEach(this::consider);
                unneededSinceMs
                        .keySet()
                        .retainAll(
                                new TreeSet<>(found.stream().map(Candidate::id).toList()));
            } else {
                LOG.warn("Attachment garbage collection failed: {}", failure.getMessage());
            }
        });
    }

    private void scan(List<Candidate> found) {
        try (Published now = published.get()) {
            AttachmentId last = null;
            List<BlobTable.Entry> page;
            do {
                page = inventory.table.heads(last, ChannelThreshold.ATTACHMENT_SCAN_ROWS.intValue());
                for (BlobTable.Entry entry : page) {
                    last = entry.id();
                    boolean isReferenced = now.isReferenced(entry.id());
                    if (!(isReferenced && entry.head().isWhole())
                            && !ChannelThreshold.ATTACHMENT_GARBAGE_CANDIDATES.isReachedBy(found.size())) {
                        found.add(new Candidate(entry.id(), entry.head(), isReferenced));
                    }
                }
            } while (ChannelThreshold.ATTACHMENT_SCAN_ROWS.isReachedBy(page.size()));
        }
    }

    private void consider(Candidate candidate) {
        AttachmentId id = candidate.id();
        if (isHeld(id)) {
            unneededSinceMs.remove(id);
            return;
        }
        long now = inventory.env.clock().monotonicMs();
        Long since = unneededSinceMs.putIfAbsent(id, now);
        ChannelThreshold grace = candidate.isReferenced()
                ? ChannelThreshold.ATTACHMENT_PART_GRACE_MS
                : ChannelThreshold.ATTACHMENT_GRACE_MS;
        if (grace.isReachedBy(since == null ? 0 : now - since) && pauses == 0) {
            forget(candidate, false);
        }
    }

    /** Deletes the content without the usual grace, unless a document refers to it. That waits while it is held or collection is paused. */
    void discard(AttachmentId id) {
        discarded.remove(id);
        BlobTable.Head head = inventory.table.head(id);
        if (head == null || isReferenced(id)) {
            return;
        }
        if (!isHeld(id) && pauses == 0) {
            forget(new Candidate(id, head, false), !head.isFile());
        } else if (!unattached.contains(id)) {
            discarded.add(id);
        }
    }

    /** Called when a holder has released the content. */
    void retryDiscard(AttachmentId id) {
        if (discarded.contains(id)) {
            discard(id);
        }
    }

    /** Whether only a holder keeps the content from being deleted. */
    boolean isDiscarded(AttachmentId id) {
        return discarded.contains(id) && !isReferenced(id);
    }

    private boolean isReferenced(AttachmentId id) {
        try (Published now = published.get()) {
            return now.isReferenced(id);
        }
    }

    /**
     * Discards the contents that no document refers to, a page of rows at a time.
     *
     * @param last the content before them; null to start with the first
     */
    void discardUnreferenced(@Nullable AttachmentId last, Consumer<@Nullable Throwable> done) {
        List<BlobTable.Entry> page = new ArrayList<>();
        Runnable read =
                () -> page.addAll(inventory.table.heads(last, ChannelThreshold.ATTACHMENT_SCAN_ROWS.intValue()));
        inventory.env.offload().run(read, failure -> {
            if (failure != null || page.isEmpty()) {
                done.accept(failure);
            } else {
                page.forEach(entry -> discardUnlessUnattached(entry.id()));
                afterDeletions(() -> discardUnreferenced(page.getLast().id(), done));
            }
        });
    }

    private void discardUnlessUnattached(AttachmentId id) {
        if (isReferenced(id)) {
            onReferenced(id); // a commit does not list all of its new references
        } else if (!unattached.contains(id)) {
            discard(id);
        }
    }

    /** The content was added, perhaps again, so a document gets the whole grace period to refer to it. */
    void onAdded(AttachmentId id) {
        unneededSinceMs.remove(id);
        discarded.remove(id);
        if (isStarted) {
            unattached.add(id);
        }
    }

    void onReferenced(AttachmentId id) {
        unattached.remove(id);
    }

    boolean isUnattached(AttachmentId id) {
        return unattached.contains(id);
    }

    private boolean isHeld(AttachmentId id) {
        return pins.holds(id) || fetches.isRunning(id) || leaving.containsKey(id);
    }

    /** @param erases whether the bytes, which are in a row, must leave the store's files soon */
    private void forget(Candidate candidate, boolean erases) {
        AttachmentId id = candidate.id();
        boolean mayBeReferenced = candidate.isReferenced();
        int pages = new Shape(candidate.head().length()).pages();
        boolean[] isForgotten = new boolean[1];
        leaving.put(id, new ArrayList<>());
        writer.submit(
                head -> {
                    if (head.isReferenced(id) && !mayBeReferenced) {
                        return Change.NOTHING;
                    }
                    isForgotten[0] = true;
                    List<SidePut> removals = new ArrayList<>(BlobTable.removal(id, pages));
                    removals.addAll(head.uploadRemovals(id));
                    // Publishing the state closes the snapshot that still has the rows.
                    return erases ? head.localState(removals) : head.beside(removals);
                },
                decided -> {
                    if (isForgotten[0] && inventory.table.head(id) == null) {
                        if (erases) {
                            inventory.table.eraseRemovedContents();
                        }
                        inventory
                                .env
                                .offload()
                                .run(() -> inventory.blobs().delete(id.toString()), failure -> left(id, failure));
                    } else {
                        left(id, null);
                    }
                });
    }

    private void left(AttachmentId id, @Nullable Throwable failure) {
        if (failure instanceof IbidException) {
            LOG.warn("The content of the attachment {} cannot be deleted: {}", id, failure.getMessage());
        }
        unneededSinceMs.remove(id);
        unattached.remove(id);
        List<Runnable> waiting = leaving.remove(id);
        if (waiting != null) {
            waiting.forEach(Runnable::run);
        }
    }

    /** Whether the content is being deleted right now. Then the task runs when it is gone. */
    boolean isLeaving(AttachmentId id, Runnable whenGone) {
        List<Runnable> waiting = leaving.get(id);
        if (waiting == null) {
            return false;
        }
        waiting.add(whenGone);
        return true;
    }
}
