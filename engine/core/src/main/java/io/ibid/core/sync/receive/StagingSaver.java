package io.ibid.core.sync.receive;

import io.ibid.core.env.Backoff;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.Decided;
import io.ibid.core.store.image.SavedSegment;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.BackfillCounts.DocumentCount;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Threshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Copies the staged changes of a large, slow or interrupted transfer into the store, so that a peer which is killed
 * again and again still gets the unit. A short transfer writes nothing twice. One session; loop only.
 *
 * <ul>
 *   <li>A timer with a doubling pause saves some of everything that is staged. The next process offers that as
 *       {@link ReusableSegments}, which are valid whatever has happened meanwhile.
 *   <li>Backfills are saved as they arrive, with a {@link SavedBackfill}. That begins at once if the sender announces a
 *       large one, and otherwise with the first timer.
 * </ul>
 */
final class StagingSaver {
    private static final Logger log = Logs.of(StagingSaver.class);
    private static final long PAUSE_MS_MAX = 60_000;

    /** The first save of a transfer takes this fraction of {@code STAGING_SAVE_BYTES}. */
    private static final int FIRST_SAVE_DIVISOR = 8;

    /** A backfill of so many times {@code STAGING_SAVE_BYTES} is saved from its beginning. */
    private static final int LARGE_BACKFILL_FACTOR = 16;

    /**
     * Up to this fraction of {@code STAGING_SAVE_BYTES}, a backfill gets no checkpoint. Its hashes suffice, and a lane
     * that resumes would share the link with a more urgent one.
     */
    private static final int SHORT_BACKFILL_DIVISOR = 4;

    /** A save takes at least this fraction of the earlier ones, so that a large backfill adds few files to the store. */
    private static final int SAVES_PER_SIZE = 16;

    private final ReceiveContext context;
    private final ReceiveLanes lanes;
    private final LocalSubscriptions queries;
    private final BooleanSupplier mustReconcileAgain;
    private final UnitApplier unit;
    private final Supplier<List<Segment>> staged;

    /** The partial entries of the last save. They stay in the store until their longer successors are there. */
    private List<Segment> partialEntries = List.of();

    /** The pause before the next save, which doubles with each save of a transfer. */
    private final Backoff backoff = new Backoff(SyncThreshold.STAGING_SAVE_MS.value(), PAUSE_MS_MAX);

    private Timers.@Nullable Timer timer;

    /** Our store and its newest commit at the start of the session. */
    private final StoreId ownStore;

    private final long ownCommit;

    /** Whether the backfills of this transfer are saved as they arrive. */
    private boolean followsBackfills;

    private boolean isSavingBackfill;

    /** How much of this transfer's backfills this session has saved. */
    private long savedBackfillBytes;

    /**
     * @param staged shares all segments that the session has staged
     * @param mustReconcileAgain see {@link ReceiveResumption#mustReconcileAgain}
     */
    StagingSaver(
            ReceiveContext context,
            ReceiveLanes lanes,
            LocalSubscriptions queries,
            UnitApplier unit,
            Supplier<List<Segment>> staged,
            BooleanSupplier mustReconcileAgain) {
        this.context = context;
        this.lanes = lanes;
        this.queries = queries;
        this.mustReconcileAgain = mustReconcileAgain;
        try (Published now = context.published()) {
            this.ownStore = now.storeId();
            this.ownCommit = now.commitId();
        }
        this.unit = unit;
        this.staged = staged;
    }

    /** Called when the sender has opened a backfill of this estimated size. */
    void onBackfillOpened(long bytes) {
        followsBackfills |= SyncThreshold.STAGING_SAVE_BYTES.isExceededBy(bytes / LARGE_BACKFILL_FACTOR);
    }

    /** Called when the session continues a transfer of these segments. */
    void resume(List<Segment> segments) {
        partialEntries = sharePartialEntries(segments);
        followsBackfills = !segments.isEmpty();
    }

    private static List<Segment> sharePartialEntries(List<Segment> segments) {
        return segments.stream()
                .filter(Segment::isPartialEntry)
                .map(Segment::share)
                .toList();
    }

    /** Schedules a save, because changes have arrived. */
    void onStaged() {
        saveBackfills();
        if (timer == null && !context.session().isEnded()) {
            long delayMs = Math.max(backoff.delayMs(), SyncThreshold.STAGING_SAVE_MS.startTimer());
            timer = context.env()
                    .timers()
                    .after(delayMs, () -> context.session().event(this::onTimer));
        }
    }

    private void onTimer() {
        SyncThreshold.STAGING_SAVE_MS.expired();
        timer = null;
        if (unit.isCommitting()) {
            onStaged(); // a save would queue behind the commit that makes it needless
        } else {
            backoff.increase();
            followsBackfills = true;
            save(staged.get());
        }
    }

    /** Saves the next segments of a backfill that has enough of them, and continues when they are durable. */
    void saveBackfills() {
        if (!followsBackfills
                || isSavingBackfill
                || unit.isCommitting()
                || context.session().isEnded()) {
            return;
        }
        for (ReceiveLane lane : lanes.backfills()) {
            List<Segment> flushed = lane.isStaging() ? lane.staging().flushed() : List.of();
            List<Segment> picked = pickUnsaved(flushed, SyncThreshold.STAGING_SAVE_BYTES::isExceededBy);
            long bytes = bytesOf(picked);
            if (SyncThreshold.STAGING_SAVE_STEP_BYTES.isExceededBy(bytes)
                    && bytes >= SyncThreshold.STAGING_SAVE_BYTES.cap(savedBackfillBytes / SAVES_PER_SIZE)) {
                saveBackfill(lane, flushed.subList(0, flushed.indexOf(picked.getLast()) + 1), picked);
                return;
            }
        }
    }

    /** @param first the lane's segments up to the last of the unsaved ones */
    private void saveBackfill(ReceiveLane lane, List<Segment> first, List<Segment> unsaved) {
        ResumeToken.Partial position = lane.progressAfter(first.getLast(), queries.keysOf(lane.queries()));
        List<SidePut> checkpoint = new ArrayList<>();
        List<Long> ids = first.stream().map(segment -> segment.blocks().id()).toList();
        boolean isResumable = position.checkpoint() != null
                && !position.queries().isEmpty()
                && !lane.hasNeededDocuments()
                && !mustReconcileAgain.getAsBoolean();
        boolean isLong = SyncThreshold.STAGING_SAVE_BYTES.isExceededBy(bytesOf(first) * SHORT_BACKFILL_DIVISOR);
        if (isResumable && isLong && ids.getLast().equals(Collections.max(ids))) {
            DocumentCount count = Objects.requireNonNullElse(
                    context.host()
                            .backfillCounts()
                            .of(context.remote().peerKey(), position.queries().first()),
                    new DocumentCount(0));
            checkpoint.add(
                    new SavedBackfill(ownStore, ownCommit, context.remote().grant(), position, ids, count).put());
        }
        List<Segment> shares = unsaved.stream().map(Segment::share).toList();
        isSavingBackfill = true;
        savedBackfillBytes += bytesOf(unsaved);
        if (!context.host().config().isServer()) { // all commits of a busy server would become bulk writes
            context.registry().staging().deferMerges(this);
        }
        submit(shares, checkpoint, isSaved -> {
            isSavingBackfill = false;
            followsBackfills &= isSaved;
            if (isSaved) {
                shares.forEach(segment -> segment.blocks().releaseMemory());
            }
            shares.forEach(Segment::discard);
            context.session().event(this::saveBackfills);
        });
    }

    private static long bytesOf(List<Segment> segments) {
        return segments.stream().mapToLong(Segment::bytes).sum();
    }

    /** Called when the transfer has ended. */
    void reset() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        backoff.reset();
        followsBackfills = false;
        savedBackfillBytes = 0;
        List<Segment> discarded = partialEntries;
        partialEntries = List.of();
        discarded.forEach(Segment::discard);
        context.registry().staging().resumeMerges(this);
    }

    /** Called when the session has ended, with the segments that it leaves to the next session. */
    void close(List<Segment> left) {
        if (!left.isEmpty()) {
            save(left.stream().map(Segment::share).toList());
        }
        reset();
    }

    /** Saves the first unsaved segments, and then discards all of the given shares. */
    private void save(List<Segment> segments) {
        List<Segment> superseded = partialEntries;
        partialEntries = sharePartialEntries(segments);
        Runnable write = () -> write(pickForSave(segments), () -> {
            segments.forEach(Segment::discard);
            superseded.forEach(Segment::discard);
        });
        if (Segment.areFlushed(segments)) {
            write.run();
        } else {
            context.registry().staging().write(new Batch(), afterEarlierWrites -> write.run());
        }
    }

    /**
     * While the session lasts, a save may at most double what is saved already, plus a small allowance. A fast link
     * repeats the rest within seconds, whereas the store would write each saved byte up to three times.
     */
    private List<Segment> pickForSave(List<Segment> segments) {
        Threshold limit = SyncThreshold.STAGING_SAVE_BYTES;
        long savedBytes = segments.stream()
                .filter(segment -> segment.blocks().isSaved())
                .mapToLong(Segment::bytes)
                .sum();
        long bytesMax = context.session().isEnded() ? limit.value() : savedBytes + limit.value() / FIRST_SAVE_DIVISOR;
        return pickUnsaved(segments, bytes -> limit.isExceededBy(bytes) || bytes > bytesMax);
    }

    private static List<Segment> pickUnsaved(List<Segment> segments, LongPredicate isEnough) {
        List<Segment> picked = new ArrayList<>();
        long bytes = 0;
        for (Segment segment : segments) {
            if (!segment.blocks().isSaved() && Segment.areFlushed(List.of(segment)) && !isEnough.test(bytes)) {
                picked.add(segment);
                bytes += segment.bytes();
            }
        }
        return picked;
    }

    /**
     * Saves the segments in steps, between which local writes run. After the end of the session one write takes all,
     * because the database may be closing.
     */
    private void write(List<Segment> picked, Runnable done) {
        Threshold limit =
                context.session().isEnded() ? SyncThreshold.STAGING_SAVE_BYTES : SyncThreshold.STAGING_SAVE_STEP_BYTES;
        List<Segment> segments = pickUnsaved(picked, limit::isExceededBy);
        if (segments.isEmpty()) {
            done.run();
            return;
        }
        submit(segments, List.of(), isSaved -> {
            if (isSaved) {
                write(
                        picked.stream()
                                .filter(segment -> segment.blocks().isShared())
                                .toList(),
                        done);
            } else {
                done.run();
            }
        });
    }

    /** Saves the segments and further rows in one write, and then reports whether that has succeeded. */
    private void submit(List<Segment> segments, List<SidePut> further, Consumer<Boolean> done) {
        // Whatever the outcome, the rows may exist, and must be removed with the segment.
        segments.forEach(segment -> segment.blocks().markSaved());
        context.host()
                .writer()
                .submit(
                        head -> {
                            List<SidePut> rows = new ArrayList<>(further);
                            segments.forEach(segment -> rows.addAll(rowsOf(segment)));
                            return head.sidePutsOnly(rows);
                        },
                        decided -> {
                            if (decided instanceof Decided.Failed(Throwable cause)) {
                                log.debug(
                                        "Saving staged changes failed, so a restart would receive them again: {}",
                                        cause.getMessage());
                            }
                            done.accept(!(decided instanceof Decided.Failed));
                        });
    }

    /** Off the loop. */
    private List<SidePut> rowsOf(Segment segment) {
        Blocks blocks = segment.blocks();
        return new SavedSegment(
                        blocks.id(),
                        context.sender(),
                        context.remote().peerKey().bytes(),
                        segment.isPartialEntry(),
                        blocks.size(),
                        blocks.bytes(),
                        segment.baseline())
                .puts(blocks::read);
    }
}
