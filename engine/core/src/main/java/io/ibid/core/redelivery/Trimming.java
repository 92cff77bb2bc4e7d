package io.ibid.core.redelivery;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.hidden.DeliveredEditor;
import io.ibid.core.store.hidden.DeliveredEviction;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.HiddenCopies.Size;
import io.ibid.core.store.hidden.KeepingPolicy;
import io.ibid.core.store.hidden.LocalAuthors;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drops the delivered {@link HiddenCopies} that have expired or exceed the bounds, and the copies that the login may not
 * read. A worker plans each pass on a snapshot, and the plan is written in pages. Passes run one after another. Loop
 * only.
 */
public final class Trimming {
    private static final Logger log = Logs.of(Trimming.class);

    /**
     * The delay gives the app time to set both the period and the size, after it has opened the database or changed one
     * of them.
     */
    private static final long FIRST_PASS_MS = 60_000;

    private static final long INTERVAL_MS = 3_600_000;
    private static final int PAGE_DOCUMENTS = 1_000;

    /** The relayed entries go first, and of each kind the oldest. */
    private static final Comparator<DeliveredEviction> DROP_ORDER = Comparator.comparing(
                    (DeliveredEviction entry) -> !entry.isRelayed())
            .thenComparingLong(DeliveredEviction::evictedAtMs);

    private final Env env;
    private final Supplier<Published> published;
    private final Writer writer;
    private final Supplier<KeepingPolicy> policy;
    private final Consumer<AttachmentId> discard;
    private final Runnable onTrimmed;
    private final CoalescingTimer nextPass;

    /** The queued passes, of which the first is running. */
    private final ArrayDeque<Pass> passes = new ArrayDeque<>();

    private KeepingPolicy applied;
    private boolean needsAnotherPass;

    private enum Reason {
        BOUNDS,
        /** All copies are dropped, and their attachments are deleted without a grace period. */
        FULL_DISK,
        /** The copies that the login may not read are also erased from the files. */
        LOGIN
    }

    /** @param discard deletes a blob at once, unless a document refers to it */
    public Trimming(
            Env env,
            Supplier<Published> published,
            Writer writer,
            Supplier<KeepingPolicy> policy,
            Consumer<AttachmentId> discard,
            Runnable onTrimmed) {
        this.env = env;
        this.published = published;
        this.writer = writer;
        this.policy = policy;
        this.discard = discard;
        this.onTrimmed = onTrimmed;
        this.nextPass = new CoalescingTimer(env.timers(), () -> trim(Reason.BOUNDS));
        this.applied = policy.get();
        if (totals().documents() > 0) {
            nextPass.schedule(FIRST_PASS_MS);
        }
    }

    public void onCommit(Commit commit) {
        if (commit.evicts()) {
            scheduleFor(totals());
        }
    }

    public void onSettingsChanged() {
        KeepingPolicy next = policy.get();
        if (next.periodMs() < applied.periodMs() || next.bytesMax() < applied.bytesMax()) {
            env.timers().after(FIRST_PASS_MS, () -> trim(Reason.BOUNDS));
        }
        applied = next;
    }

    /** Called repeatedly while the disk has no space beyond its reserve. */
    public void onDiskFull() {
        if (totals().bytes() > 0) {
            trim(Reason.FULL_DISK);
        }
    }

    /**
     * Drops and erases the copies that the present login may not read. A former user's copy loses only its attachments while
     * that user's permit is valid. Calls back with null, or with the failure.
     */
    public void dropForbidden(Consumer<@Nullable Throwable> done) {
        if (totals().documents() == 0 && !isErasureDue()) {
            done.accept(null);
        } else {
            enqueue(new Pass(Reason.LOGIN, done));
        }
    }

    /**
     * If the totals cannot be read, some copies are assumed, so that a pass meets the failure and reports it to its
     * caller.
     */
    @RetriedOnFullHeap
    private Size totals() {
        try (Published now = published.get()) {
            return new HiddenCopies(now.image()).deliveredSize();
        } catch (IbidException unreadable) {
            log.debug("Reading the totals of the delivered evictions failed: {}", unreadable.getMessage());
            return new Size(1, 1);
        }
    }

    /** Whether a pass has dropped unreadable copies, and has ended before it erased them. */
    @RetriedOnFullHeap
    private boolean isErasureDue() {
        try (Published now = published.get()) {
            return LoginTable.isErasureDue(now.image());
        }
    }

    private void scheduleFor(Size totals) {
        if (totals.bytes() > policy.get().bytesMax()
                || StoreThreshold.DELIVERED_EVICTION_DOCUMENTS.isExceededBy(totals.documents())) {
            trim(Reason.BOUNDS);
        } else if (totals.documents() > 0) {
            nextPass.schedule(INTERVAL_MS);
        }
    }

    private void trim(Reason reason) {
        if (!passes.isEmpty()) {
            needsAnotherPass = true;
            return;
        }
        enqueue(new Pass(reason, failure -> {
            if (failure != null) {
                log.debug(
                        "Dropping copies of delivered, evicted documents failed, and will be retried: {}",
                        failure.getMessage());
            }
        }));
    }

    private void enqueue(Pass pass) {
        passes.add(pass);
        if (passes.size() == 1) {
            pass.start();
        }
    }

    /** @param after null removes the entry */
    private record Step(DeliveredEviction before, @Nullable DeliveredEviction after) {
        Step {
            if (after != null
                    && (after.copy().bytes() > before.copy().bytes()
                            || !after.version().isAtMost(before.version()))) {
                throw new AssertionError("trimming would grow " + before + " to " + after);
            }
        }
    }

    private final class Pass {
        private final Reason reason;
        private final Consumer<@Nullable Throwable> done;
        private final List<Step> steps = new ArrayList<>();
        private boolean mustErase;

        Pass(Reason reason, Consumer<@Nullable Throwable> done) {
            this.reason = reason;
            this.done = done;
        }

        @RetriedOnFullHeap
        void start() {
            env.offload().run(this::plan, failure -> {
                if (failure == null) {
                    writeFrom(0);
                } else {
                    end(failure);
                }
            });
        }

        /**
         * Runs on a worker. If a bound is exceeded, the plan frees a quarter of it, so that the next eviction does not
         * need another pass.
         */
        private void plan() {
            List<DeliveredEviction> stored = new ArrayList<>();
            Set<DocumentKey> continued = new TreeSet<>();
            Permissions login;
            LocalAuthors authors;
            try (Published now = published.get()) {
                Image image = now.image();
                now.retained().forEachDelivered(stored::add);
                for (DeliveredEviction entry : stored) {
                    DocumentKey key = entry.key();
                    if (entry.hasCopy()
                            && Eviction.stubOf(image.eviction(image.collection(key.collection()), key.id()))
                                    .continuesFrom(entry.copy().version())) {
                        continued.add(key);
                    }
                }
                login = LoginTable.presentPermissions(image);
                authors = new LocalAuthors(image);
                mustErase = LoginTable.isErasureDue(image);
            }
            stored.sort(DROP_ORDER);
            KeepingPolicy limits = policy.get();
            long nowMs = env.clock().wallMs();
            List<DeliveredEviction> before = removeSurplus(
                    stored, nowMs - Math.max(limits.periodMs(), StoreThreshold.DELIVERED_EVICTION_MS.value()));
            List<DeliveredEviction> after = new ArrayList<>();
            for (DeliveredEviction entry : before) {
                DocumentKey key = entry.key();
                boolean mayRead = login.mayRead(key.collection(), key.id());
                boolean isOver = limits.periodMs() == 0 || nowMs - entry.evictedAtMs() >= limits.periodMs();
                String author = entry.author();
                if (reason == Reason.FULL_DISK) {
                    after.add(entry.withoutCopy());
                } else if (!mayRead && author != null && !authors.isPresent(author)) {
                    boolean isSignable = !isOver && entry.hasDeliveredWork() && limits.isSignable(author, key);
                    after.add(isSignable ? entry.withoutBlobs() : entry.withoutCopy());
                    mustErase |= entry.hasCopy() && !isSignable;
                } else if (reason == Reason.LOGIN && !mayRead) {
                    after.add(entry.withoutCopy());
                } else if (isOver || !mayRead) {
                    after.add(continued.contains(key) ? entry.withoutBlobs() : entry.withoutCopy());
                } else {
                    after.add(entry);
                }
            }
            shrink(after, limits.bytesMax(), DeliveredEviction::isRelayed);
            shrink(after, limits.bytesMax(), entry -> true);
            for (int i = 0; i < before.size(); i++) {
                if (!after.get(i).equals(before.get(i))) {
                    steps.add(new Step(before.get(i), after.get(i)));
                }
            }
            // An entry without a copy counts too, since the files may still have that copy.
            mustErase |= reason == Reason.LOGIN
                    && stored.stream()
                            .map(DeliveredEviction::key)
                            .anyMatch(key -> !login.mayRead(key.collection(), key.id()));
        }

        /** Plans the removal of the expired entries and of those beyond the count, and returns the others. */
        private List<DeliveredEviction> removeSurplus(List<DeliveredEviction> stored, long cutoffMs) {
            int surplus = countToRemove(stored);
            List<DeliveredEviction> rest = new ArrayList<>();
            for (DeliveredEviction entry : stored) {
                if (surplus-- > 0 || StoreThreshold.DELIVERED_EVICTION_MS.observe(entry.evictedAtMs() <= cutoffMs)) {
                    steps.add(new Step(entry, null));
                } else {
                    rest.add(entry);
                }
            }
            return rest;
        }

        private void writeFrom(int first) {
            if (first == steps.size()) {
                eraseAndEnd();
            } else {
                writePage(first);
            }
        }

        @RetriedOnFullHeap
        private void writePage(int first) {
            List<Step> page = steps.subList(first, Math.min(steps.size(), first + PAGE_DOCUMENTS));
            writer.submit(head -> write(head, page, mustErase), decided -> {
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    end(cause);
                    return;
                }
                if (reason == Reason.FULL_DISK) {
                    discardBlobs(page);
                }
                writeFrom(first + page.size());
            });
        }

        @RetriedOnFullHeap
        private void discardBlobs(List<Step> page) {
            page.forEach(step -> step.before.copy().blobs().forEach(discard));
        }

        @RetriedOnFullHeap
        private void erase() {
            env.offload().run(() -> env.durable().erase(List.of(new byte[] {HiddenKeys.TABLE})), this::onErased);
        }

        @RetriedOnFullHeap
        private void onErased(@Nullable Throwable failure) {
            if (failure != null) {
                end(failure);
                return;
            }
            writer.submit(
                    head -> LoginTable.isErasureDue(head.newest().image())
                            ? head.localState(List.of(LoginTable.putErasureDue(false)))
                            : Change.NOTHING,
                    decided -> end(decided.failure()));
        }

        private void eraseAndEnd() {
            if (mustErase) {
                erase();
            } else {
                end(null);
            }
        }

        private void end(@Nullable Throwable failure) {
            if (!equals(passes.poll())) {
                throw new AssertionError("a pass for " + reason + " has ended that was not running");
            }
            if (!passes.isEmpty()) {
                passes.element().start();
            } else if (failure == null && needsAnotherPass) {
                needsAnotherPass = false;
                trim(Reason.BOUNDS);
            } else if (failure != null || totals().documents() > 0) {
                nextPass.schedule(INTERVAL_MS);
            }
            done.accept(failure);
            if (!steps.isEmpty()) {
                onTrimmed.run();
            }
        }
    }

    /** Returns how many of the first entries go because of their count. Relayed ones displace no other. */
    private static int countToRemove(List<DeliveredEviction> entries) {
        StoreThreshold documents = StoreThreshold.DELIVERED_EVICTION_DOCUMENTS;
        if (!documents.isExceededBy(entries.size())) {
            return 0;
        }
        int relayed =
                (int) entries.stream().filter(DeliveredEviction::isRelayed).count();
        int surplus = entries.size() - (documents.intValue() - documents.intValue() / 4);
        return documents.isExceededBy(entries.size() - relayed) ? surplus : Math.min(surplus, relayed);
    }

    private static long bytesOf(List<DeliveredEviction> entries) {
        return entries.stream().mapToLong(entry -> entry.copy().bytes()).sum();
    }

    /** If the entries exceed the bound, drops attachments and then copies of the chosen ones. */
    private static void shrink(List<DeliveredEviction> entries, long bytesMax, Predicate<DeliveredEviction> isChosen) {
        if (bytesOf(entries) > bytesMax) {
            long targetBytes = bytesMax - bytesMax / 4;
            shrinkTo(entries, targetBytes, entry -> isChosen.test(entry) ? entry.withoutBlobs() : entry);
            shrinkTo(entries, targetBytes, entry -> isChosen.test(entry) ? entry.withoutCopy() : entry);
        }
    }

    private static void shrinkTo(
            List<DeliveredEviction> entries, long targetBytes, UnaryOperator<DeliveredEviction> smaller) {
        long bytes = bytesOf(entries);
        for (int i = 0; i < entries.size() && bytes > targetBytes; i++) {
            DeliveredEviction next = smaller.apply(entries.get(i));
            bytes -= entries.set(i, next).copy().bytes() - next.copy().bytes();
        }
    }

    /** Skips the documents that were evicted or sent again since the plan. */
    private static Change write(Head head, List<Step> page, boolean mustErase) {
        HiddenCopies evictions = new HiddenCopies(head.newest().image());
        List<SidePut> puts = new ArrayList<>();
        DeliveredEditor editor = new DeliveredEditor(head.newest().image(), puts::add);
        for (Step step : page) {
            if (step.before.equals(evictions.delivered(step.before.key()))) {
                editor.replace(step.before.key(), step.before, step.after);
            }
        }
        editor.finish();
        if (mustErase) {
            puts.add(LoginTable.putErasureDue(true));
        }
        return puts.isEmpty() ? Change.NOTHING : head.localState(puts);
    }
}
