package io.ibid.core.attachment.store;

import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_SCAN_ROWS;

import io.ibid.core.attachment.store.Collector.Candidate;
import io.ibid.core.env.Logs;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Grace;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The blobs that no document refers to, not even by one of the {@link PlainAttachmentTokens}. They are listed, erased on
 * request and, on a server, erased when their {@link Grace} is over. The {@link Collector} does the deleting. A pass
 * handles one page of blobs at a time, so that it holds the write lock only briefly. Loop only, unless a method says
 * otherwise.
 */
public final class UnreferencedBlobs {
    private static final Logger LOG = Logs.of(UnreferencedBlobs.class);

    /** For this long, a request to erase all blobs spares an upload whose document is not written yet. */
    private static final long FRESH_UPLOAD_MS = 3_600_000;

    private static final Erasure BACKUP_RUNS = new Erasure.Busy("a backup is running");
    private static final Erasure IN_USE = new Erasure.Busy("it is being read or transferred");

    private final Inventory inventory;
    private final Supplier<Published> published;
    private final Writer writer;
    private final Collector collector;

    /** @param sinceMs when the grace period began; 0 if it has not */
    public record Listed(AttachmentId id, long length, long sinceMs) {}

    private record ScannedBlob(Candidate blob, Grace grace) {}

    /** Tells whether an absent peer may still refer to a blob, which then outlasts its grace period. */
    @FunctionalInterface
    public interface Awaited {
        /** @param commit the store's last commit when it got the blob */
        boolean test(long commit, Grace grace);
    }

    UnreferencedBlobs(Inventory inventory, Supplier<Published> published, Writer writer, Collector collector) {
        this.inventory = inventory;
        this.published = published;
        this.writer = writer;
        this.collector = collector;
    }

    /**
     * Returns up to {@code max} unreferenced blobs in the order of their ids. {@code after} is null for the first page.
     * Any thread but the loop's.
     */
    public List<Listed> list(@Nullable AttachmentId after, int max) {
        List<Listed> found = new ArrayList<>();
        PlainAttachmentTokens plain = plainTokens();
        List<ScannedBlob> page = page(after, plain);
        while (!page.isEmpty() && found.size() < max) {
            page.stream()
                    .filter(each ->
                            !each.blob.isReferenced() && each.blob.head().isWhole())
                    .limit(max - found.size())
                    .forEach(each -> found.add(
                            new Listed(each.blob.id(), each.blob.head().length(), each.grace.unreferencedSinceMs())));
            page = page(page.getLast().blob.id(), plain);
        }
        return found;
    }

    // ---- on request

    /** Erases one blob, however new it is. */
    public void erase(AttachmentId id, Consumer<Erasure> done) {
        List<DocumentKey> holders = new ArrayList<>();
        Runnable search = () -> {
            if (inventory.table.head(id) != null && !inventory.isReferenced(id)) {
                Optional.ofNullable(plainTokens().documentOf(id)).ifPresent(holders::add);
            }
        };
        inventory.env.offload().run(search, failure -> {
            if (failure != null) {
                done.accept(new Erasure.Failed(failure));
            } else if (holders.isEmpty()) {
                eraseUnlessReferenced(id, done);
            } else {
                done.accept(new Erasure.Referenced(holders.getFirst()));
            }
        });
    }

    private void eraseUnlessReferenced(AttachmentId id, Consumer<Erasure> done) {
        if (collector.isBeingDeleted(id, () -> erase(id, done))) {
            return;
        }
        BlobTable.Head head = inventory.table.head(id);
        DocumentKey document;
        try (Published now = published.get()) {
            document = now.reference(id, collection -> true);
        }
        if (document != null) {
            done.accept(new Erasure.Referenced(document));
        } else if (head == null) {
            done.accept(new Erasure.NotFound());
        } else if (collector.isPaused()) {
            done.accept(BACKUP_RUNS);
        } else {
            collector.erase(
                    List.of(new Candidate(id, head, false)),
                    grace -> true,
                    outcome -> done.accept(
                            outcome instanceof Erasure.Done erased && erased.kept() > 0 ? IN_USE : outcome));
        }
    }

    /** Erases all unreferenced blobs, except fresh uploads and those in use. */
    public void eraseAll(Consumer<Erasure> done) {
        if (collector.isPaused()) {
            done.accept(BACKUP_RUNS);
            return;
        }
        long nowMs = wallMs();
        Predicate<Grace> isDue = grace -> grace.uploadedAtMs() == 0 || nowMs - grace.uploadedAtMs() >= FRESH_UPLOAD_MS;
        new Pass((blob, grace) -> !blob.isReferenced(), (page, next) -> eraseAttached(page, isDue, next), done)
                .continueAfter(null);
    }

    /** Spares the fresh uploads of a device, which remembers them in memory. */
    private void eraseAttached(List<Candidate> page, Predicate<Grace> isDue, Consumer<Erasure> done) {
        List<Candidate> attached =
                page.stream().filter(blob -> !collector.isUnattached(blob.id())).toList();
        Erasure.Done spared = new Erasure.Done(0, 0, page.size() - attached.size());
        collector.erase(
                attached,
                isDue,
                outcome -> done.accept(outcome instanceof Erasure.Done erased ? erased.plus(spared) : outcome));
    }

    // ---- after the grace period

    /**
     * Starts the grace period of the complete blobs that have lost their references, and erases those whose period is
     * over.
     */
    void expire(long graceMs, Awaited awaited, Runnable done) {
        long nowMs = wallMs();
        Predicate<Grace> isOver =
                grace -> grace.unreferencedSinceMs() != 0 && nowMs - grace.unreferencedSinceMs() >= graceMs;
        BiPredicate<Candidate, Grace> needsAction = (blob, grace) -> blob.head().isWhole()
                && (isOutdated(grace, blob.isReferenced())
                        || (isOver.test(grace) && !awaited.test(inventory.table.commit(blob.id()), grace)));
        new Pass(needsAction, (page, next) -> expire(page, isOver, next), outcome -> {
                    report(outcome);
                    done.run();
                })
                .continueAfter(null);
    }

    private void expire(List<Candidate> page, Predicate<Grace> isOver, Consumer<Erasure> done) {
        writer.submit(head -> updateGrace(head, page), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                done.accept(new Erasure.Failed(cause));
            } else {
                collector.erase(page, isOver, done);
            }
        });
    }

    /** The period runs exactly while no document refers to the blob. */
    private static boolean isOutdated(Grace grace, boolean isReferenced) {
        return isReferenced != (grace.unreferencedSinceMs() == 0);
    }

    Change updateGrace(Head head, List<Candidate> page) {
        List<SidePut> puts = new ArrayList<>();
        for (Candidate blob : page) {
            AttachmentId id = blob.id();
            Grace grace = inventory.table.grace(id);
            boolean isReferenced = blob.isReferenced() || head.isReferenced(id);
            if (inventory.table.head(id) != null && isOutdated(grace, isReferenced)) {
                puts.add(
                        grace.withUnreferencedSince(isReferenced ? 0 : wallMs()).put(id));
            }
        }
        return puts.isEmpty() ? Change.NOTHING : head.sidePutsOnly(puts);
    }

    private static void report(Erasure outcome) {
        if (outcome instanceof Erasure.Failed(Throwable cause)) {
            LOG.warn("Erasing unreferenced attachments failed, and will be retried: {}", cause.getMessage());
        } else if (outcome instanceof Erasure.Done erased && erased.count() > 0) {
            LOG.info(
                    "Erased {} attachments of {} bytes that no document has referred to for attachment_grace_seconds",
                    erased.count(),
                    erased.bytes());
        }
    }

    private long wallMs() {
        return inventory.env.clock().wallMs();
    }

    private PlainAttachmentTokens plainTokens() {
        return new PlainAttachmentTokens(inventory.table, published);
    }

    /** Blocks. */
    private List<ScannedBlob> page(@Nullable AttachmentId after, PlainAttachmentTokens plain) {
        try (Published now = published.get()) {
            return inventory.table.heads(after, ATTACHMENT_SCAN_ROWS.intValue()).stream()
                    .map(entry -> scan(entry, now, plain))
                    .toList();
        }
    }

    /** A server's blob may wait for years, and a new reference ends that. So only its erasure looks for one again. */
    private ScannedBlob scan(BlobTable.Entry entry, Published now, PlainAttachmentTokens plain) {
        AttachmentId id = entry.id();
        Grace grace = inventory.table.grace(id);
        boolean isWaiting = collector.isServer && grace.unreferencedSinceMs() != 0;
        boolean isReferenced = (!isWaiting && now.isReferenced(id)) || plain.documentOf(id) != null;
        return new ScannedBlob(new Candidate(id, entry.head(), isReferenced), grace);
    }

    /**
     * One pass over all blobs. A worker selects from each page, and the next page waits until the step has ended.
     */
    private final class Pass {
        private final BiPredicate<Candidate, Grace> selects;
        private final BiConsumer<List<Candidate>, Consumer<Erasure>> step;
        private final Consumer<Erasure> done;
        private final PlainAttachmentTokens plain = plainTokens();
        private Erasure.Done total = Erasure.Done.NOTHING;

        Pass(
                BiPredicate<Candidate, Grace> selects,
                BiConsumer<List<Candidate>, Consumer<Erasure>> step,
                Consumer<Erasure> done) {
            this.selects = selects;
            this.step = step;
            this.done = done;
        }

        void continueAfter(@Nullable AttachmentId last) {
            List<ScannedBlob> page = new ArrayList<>();
            List<Candidate> selected = new ArrayList<>();
            Runnable read = () -> {
                page.addAll(page(last, plain));
                page.stream()
                        .filter(each -> selects.test(each.blob, each.grace))
                        .forEach(each -> selected.add(each.blob));
            };
            inventory.env.offload().run(read, failure -> {
                if (failure != null || page.isEmpty()) {
                    done.accept(failure == null ? total : new Erasure.Failed(failure));
                } else if (selected.isEmpty()) {
                    continueAfter(page.getLast().blob.id());
                } else {
                    step.accept(
                            selected,
                            outcome -> stepEnded(outcome, page.getLast().blob.id()));
                }
            });
        }

        private void stepEnded(Erasure outcome, AttachmentId last) {
            if (outcome instanceof Erasure.Done erased) {
                total = total.plus(erased);
                continueAfter(last);
            } else {
                done.accept(outcome);
            }
        }
    }
}
