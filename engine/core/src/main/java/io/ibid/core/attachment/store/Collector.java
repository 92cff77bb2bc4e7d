package io.ibid.core.attachment.store;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Grace;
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
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The garbage collector of blobs. It deletes a blob that no document has referred to, and no handle, stream or fetch
 * has held, for the grace period. It also deletes a partial download that was not resumed for a day. A device counts
 * these times in memory, and {@linkplain #collectLeftovers across restarts}.
 * A server's period is long, so {@link UnreferencedBlobs} keeps it in the store.
 *
 * <p>A worker searches for candidates. The loop decides whether a blob is held, and the holder of the write lock
 * whether it is referenced. The rows are deleted before the file, because the next start deletes a file without rows.
 * Loop only.
 */
public final class Collector {
    private static final Logger LOG = Logs.of(Collector.class);

    private static final long USUAL_INTERVAL_MS = 600_000;

    /**
     * The number of searches within a long grace period. It is low because each erasure makes a server compact its
     * small blobs.
     */
    private static final int SEARCHES_PER_GRACE = 30;

    public final UnreferencedBlobs unreferenced;

    private final Inventory inventory;
    private final Supplier<Published> published;
    private final Writer writer;
    private final Pins pins;
    private final Predicate<AttachmentId> isFetching;
    private final SortedMap<AttachmentId, Long> unneededSinceMs = new TreeMap<>();
    private final Map<AttachmentId, List<Runnable>> deleting = new LinkedHashMap<>();

    /**
     * The blobs that were added, and that no document has referred to since. The application may be about to write
     * their tokens.
     */
    private final SortedSet<AttachmentId> unattached = new TreeSet<>();

    /** The blobs that were discarded while they were in use. */
    private final SortedSet<AttachmentId> discarded = new TreeSet<>();

    final boolean isServer;
    private LongSupplier graceMs = () -> Long.MAX_VALUE;
    private Supplier<UnreferencedBlobs.Awaited> awaited = () -> (commit, grace) -> true;
    private long scheduledForGraceMs;
    private final CoalescingTimer nextSearch;

    private long intervalMs;
    private boolean isExpiring;

    /** The number of backups that are reading the blobs. */
    private int pauses;

    record Candidate(AttachmentId id, BlobTable.Head head, boolean isReferenced) {}

    public Collector(
            Inventory inventory,
            Supplier<Published> published,
            Writer writer,
            Pins pins,
            Predicate<AttachmentId> isFetching,
            boolean isServer) {
        this.inventory = inventory;
        this.nextSearch = new CoalescingTimer(inventory.env.timers(), this::searchRepeatedly);
        this.published = published;
        this.writer = writer;
        this.pins = pins;
        this.isFetching = isFetching;
        this.isServer = isServer;
        this.unreferenced = new UnreferencedBlobs(inventory, published, writer, this);
    }

    /** Starts the periodic search. */
    public void start(LongSupplier setting, Supplier<UnreferencedBlobs.Awaited> byAbsentPeers) {
        awaited = byAbsentPeers;
        graceMs = setting;
        searchSoon();
    }

    /** Reschedules the search if the setting has changed. */
    public void graceChanged() {
        if (nextSearch.isPending() && graceMs.getAsLong() != scheduledForGraceMs) {
            nextSearch.cancel();
            searchSoon();
        }
    }

    private void searchSoon() {
        scheduledForGraceMs = graceMs.getAsLong();
        long soonMs = Math.min(scheduledForGraceMs, USUAL_INTERVAL_MS);
        intervalMs = Math.max(soonMs, scheduledForGraceMs / SEARCHES_PER_GRACE);
        nextSearch.schedule(soonMs);
    }

    private void searchRepeatedly() {
        nextSearch.schedule(intervalMs);
        if (!isServer) {
            search();
        } else if (!isExpiring && !inventory.table.heads(null, 1).isEmpty()) {
            search();
            isExpiring = true;
            unreferenced.expire(graceMs.getAsLong(), awaited.get(), () -> isExpiring = false);
        }
    }

    /** Lets the next search start an expiry, because the last one may never end. Two expiries may safely overlap. */
    public void resumeWork() {
        isExpiring = false;
    }

    /** Begins no further deletion until {@link #resume}, and calls back when none is in flight. */
    public void pause(Runnable paused) {
        pauses++;
        afterDeletions(paused);
    }

    boolean isPaused() {
        return pauses > 0;
    }

    /** Runs the task as soon as no deletion is in flight. */
    public void afterDeletions(Runnable task) {
        if (deleting.isEmpty()) {
            task.run();
        } else {
            deleting.values().iterator().next().add(() -> afterDeletions(task));
        }
    }

    public void resume() {
        if (--pauses < 0) {
            throw new AssertionError("the collection of blobs was resumed more often than paused");
        }
        List.copyOf(discarded).forEach(this::discard);
    }

    private void search() {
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
                warnOf(failure);
            }
        });
    }

    /**
     * Stores since when a device's blobs are unreferenced, and deletes those whose stored period is over. The times in
     * memory never reach the grace period in an app that restarts sooner.
     */
    public void collectLeftovers() {
        if (isServer || inventory.table.heads(null, 1).isEmpty()) {
            return;
        }
        List<Candidate> found = new ArrayList<>();
        inventory.env.offload().run(() -> scan(found), failure -> {
            if (failure != null) {
                warnOf(failure);
                return;
            }
            found.removeIf(blob -> blob.isReferenced() || isHeld(blob.id()) || isUnattached(blob.id()));
            if (!found.isEmpty()) {
                writer.submit(head -> unreferenced.updateGrace(head, found), decided -> {
                    if (decided instanceof Decided.Failed(Throwable cause)) {
                        warnOf(cause);
                    } else {
                        found.forEach(this::deleteIfLeftOver);
                    }
                });
            }
        });
    }

    /** Ends the period that {@link #collectLeftovers} has stored, because the application uses the blob again. */
    public void endStoredGrace(AttachmentId id) {
        if (!inventory.table.grace(id).equals(Grace.NONE)) {
            writer.submit(head -> head.sidePutsOnly(List.of(Grace.NONE.put(id))), decided -> {
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    warnOf(cause);
                }
            });
        }
    }

    private void deleteIfLeftOver(Candidate blob) {
        long sinceMs = inventory.table.grace(blob.id()).unreferencedSinceMs();
        boolean isOver = sinceMs != 0 && inventory.env.clock().wallMs() - sinceMs >= graceMs.getAsLong();
        if (isOver && !isPaused() && !isHeld(blob.id()) && !isUnattached(blob.id())) {
            delete(blob, /* erases= */ false);
        }
    }

    private static void warnOf(Throwable failure) {
        LOG.warn("Attachment garbage collection failed: {}", failure.getMessage());
    }

    private void scan(List<Candidate> found) {
        try (Published now = published.get()) {
            AttachmentId last = null;
            List<BlobTable.Entry> page;
            do {
                page = inventory.table.heads(last, ChannelThreshold.ATTACHMENT_SCAN_ROWS.intValue());
                for (BlobTable.Entry entry : page) {
                    last = entry.id();
                    if (isServer && entry.head().isWhole()) {
                        continue;
                    }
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
        long idleMs = since == null ? 0 : now - since;
        boolean isOver = ((candidate.isReferenced() || !candidate.head().isWhole())
                        && ChannelThreshold.ATTACHMENT_PART_GRACE_MS.isReachedBy(idleMs))
                || (!candidate.isReferenced() && idleMs >= graceMs.getAsLong());
        if (isOver && pauses == 0) {
            delete(candidate, false);
        }
    }

    /**
     * Deletes the blob without a grace period, unless a document refers to it. The deletion waits while the blob is
     * held or the collection is paused.
     */
    public void discard(AttachmentId id) {
        discarded.remove(id);
        BlobTable.Head head;
        try {
            head = inventory.table.head(id);
            if (head == null || isReferenced(id)) {
                return;
            }
        } catch (IbidException unreadable) {
            LOG.warn("Discarding the attachment {} failed, and will be retried: {}", id, unreadable.getMessage());
            discarded.add(id);
            return;
        }
        if (!isHeld(id) && pauses == 0) {
            delete(new Candidate(id, head, false), isServer || !head.isFile());
        } else if (!unattached.contains(id)) {
            discarded.add(id);
        }
    }

    /** Called when a holder has released the blob. */
    public void retryDiscard(AttachmentId id) {
        if (discarded.contains(id)) {
            discard(id);
        }
    }

    /** Returns whether the blob is discarded, and only remains because it is in use. */
    public boolean isDiscarded(AttachmentId id) {
        return discarded.contains(id) && !isReferenced(id);
    }

    public boolean isReferenced(AttachmentId id) {
        try (Published now = published.get()) {
            return now.isReferenced(id);
        }
    }

    /**
     * Discards the blobs that no document refers to, a page of rows at a time.
     *
     * @param last the last blob of the previous page; null for the first page
     */
    public void discardUnreferenced(@Nullable AttachmentId last, Consumer<@Nullable Throwable> done) {
        List<BlobTable.Entry> page = new ArrayList<>();
        Runnable read =
                () -> page.addAll(inventory.table.heads(last, ChannelThreshold.ATTACHMENT_SCAN_ROWS.intValue()));
        inventory.env.offload().run(read, failure -> {
            if (failure != null || page.isEmpty()) {
                done.accept(failure);
                return;
            }
            try {
                page.forEach(entry -> discardUnlessUnattached(entry.id()));
            } catch (IbidException unreadable) {
                done.accept(unreadable);
                return;
            }
            afterDeletions(() -> discardUnreferenced(page.getLast().id(), done));
        });
    }

    private void discardUnlessUnattached(AttachmentId id) {
        if (isReferenced(id)) {
            onReferenced(id); // a commit does not list all of its new references
        } else if (!unattached.contains(id)) {
            discard(id);
        }
    }

    /** The blob was added, perhaps again, so a document gets the whole grace period to refer to it. */
    public void onAdded(AttachmentId id) {
        unneededSinceMs.remove(id);
        discarded.remove(id);
        if (!isServer) {
            unattached.add(id);
        }
    }

    public void onReferenced(AttachmentId id) {
        unattached.remove(id);
    }

    public boolean isUnattached(AttachmentId id) {
        return unattached.contains(id);
    }

    private boolean isHeld(AttachmentId id) {
        return pins.holds(id) || isFetching.test(id) || deleting.containsKey(id);
    }

    /**
     * Erases those of the blobs that are not held, not referenced, and whose {@link Grace} is due. The others are
     * counted as kept.
     *
     * @param isDue called now, so that a blob which stays is never hidden, and again under the write lock
     */
    void erase(List<Candidate> blobs, Predicate<Grace> isDue, Consumer<Erasure> done) {
        List<Candidate> free = blobs.stream()
                .filter(blob -> pauses == 0 && !isHeld(blob.id()))
                .filter(blob -> !blob.isReferenced() && !isReferenced(blob.id()))
                .filter(blob -> isDue.test(inventory.table.grace(blob.id())))
                .toList();
        Erasure.Done held = new Erasure.Done(0, 0, blobs.size() - free.size());
        if (free.isEmpty()) {
            done.accept(held);
        } else {
            new Deletion(
                            free,
                            isDue,
                            true,
                            outcome ->
                                    done.accept(outcome instanceof Erasure.Done erased ? erased.plus(held) : outcome))
                    .begin();
        }
    }

    private void delete(Candidate blob, boolean erases) {
        new Deletion(List.of(blob), grace -> true, erases, outcome -> {
                    if (outcome instanceof Erasure.Failed(IbidException cause)) {
                        LOG.warn("Deleting the attachment {} failed: {}", blob.id(), cause.getMessage());
                    }
                })
                .begin();
    }

    /** Deletes unused blobs with one write. An upload or a fetch of one of them waits until the deletion has ended. */
    private final class Deletion {
        private final List<Candidate> blobs;
        private final Predicate<Grace> isDue;
        private final boolean erases;
        private final Consumer<Erasure> done;
        private final List<Candidate> removed = new ArrayList<>();

        /** The number of blobs that have left {@link #deleting} again. */
        private int released;

        /** @param erases whether the bytes must soon leave the store's files, and those of its replicas */
        Deletion(List<Candidate> blobs, Predicate<Grace> isDue, boolean erases, Consumer<Erasure> done) {
            this.blobs = blobs;
            this.isDue = isDue;
            this.erases = erases;
            this.done = done;
        }

        void begin() {
            for (Candidate blob : blobs) {
                if (isHeld(blob.id()) || isPaused()) {
                    throw new AssertionError("the blob " + blob.id() + " would be deleted while it is in use");
                }
            }
            submit();
        }

        @RetriedOnFullHeap
        private void submit() {
            blobs.forEach(blob -> deleting.put(blob.id(), new ArrayList<>()));
            writer.submit(this::removeRows, this::deleteFiles);
        }

        private Change removeRows(Head head) {
            List<SidePut> removals = new ArrayList<>();
            for (Candidate blob : blobs) {
                if (mayRemove(head, blob)) {
                    removed.add(blob);
                    removals.addAll(BlobTable.removal(
                            blob.id(), new ChunkLayout(blob.head().length()).pages()));
                    removals.addAll(head.uploadRemovals(blob.id()));
                }
            }
            if (removed.isEmpty()) {
                return Change.NOTHING;
            }
            if (erases && isServer) {
                Snapshot newest = head.newest().image().snapshot();
                removals.add(Grace.erasure(newest, inventory.env.clock().wallMs()));
            }
            // Publishing the state closes the snapshot that still has the rows.
            return erases ? head.localState(removals) : head.sidePutsOnly(removals);
        }

        /** A partial download may have become complete since the search. It then stays until the next search. */
        private boolean mayRemove(Head head, Candidate blob) {
            BlobTable.Head present = inventory.table.head(blob.id());
            return present != null
                    && present.isWhole() == blob.head().isWhole()
                    && (blob.isReferenced() || !head.isReferenced(blob.id()))
                    && isDue.test(inventory.table.grace(blob.id()));
        }

        /** After a failure the rows may come back, so the files stay. */
        private void deleteFiles(Decided decided) {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                end(cause);
            } else if (removed.isEmpty()) {
                end(null);
            } else {
                startDeletingBlobs();
            }
        }

        @RetriedOnFullHeap
        private void startDeletingBlobs() {
            inventory.env.offload().run(this::deleteBlobs, this::end);
        }

        private void deleteBlobs() {
            if (erases && removed.stream().anyMatch(blob -> !blob.head().isFile())) {
                inventory.table.eraseRemovedBlobs();
            }
            removed.stream()
                    .filter(blob -> blob.head().isFile())
                    .forEach(blob -> inventory.blobs().delete(blob.id().toString()));
        }

        @RetriedOnFullHeap
        private void release() {
            removed.forEach(blob -> inventory.damaged.remove(blob.id()));
            while (released < blobs.size()) {
                onDeleted(blobs.get(released++).id());
            }
        }

        private void end(@Nullable Throwable failure) {
            release();
            long bytes =
                    removed.stream().mapToLong(blob -> blob.head().length()).sum();
            done.accept(
                    failure == null
                            ? new Erasure.Done(removed.size(), bytes, blobs.size() - removed.size())
                            : new Erasure.Failed(failure));
        }
    }

    private void onDeleted(AttachmentId id) {
        unneededSinceMs.remove(id);
        unattached.remove(id);
        List<Runnable> waiting = deleting.remove(id);
        if (waiting != null) {
            waiting.forEach(Runnable::run);
        }
    }

    /** Returns whether the blob is being deleted right now. If so, the task runs when the deletion has ended. */
    public boolean isBeingDeleted(AttachmentId id, Runnable whenGone) {
        List<Runnable> waiting = deleting.get(id);
        if (waiting == null) {
            return false;
        }
        waiting.add(whenGone);
        return true;
    }
}
