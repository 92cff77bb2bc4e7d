package io.ibid.core.sync.receive;

import io.ibid.core.env.Backoff;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.Decided;
import io.ibid.core.store.image.SavedSegment;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Threshold;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Copies the staged changes of a slow or interrupted transfer into the store, so that a device which is killed again
 * and again still gets the unit. The next process offers them as {@link ReusableSegments}, which are valid whatever has
 * happened meanwhile. The pause between two saves doubles, and each has a limit, so a fast transfer writes little
 * twice. A server saves nothing: its store is replicated, and has a quota. One session; loop only.
 */
final class StagingSaver {
    private static final Logger log = Logs.of(StagingSaver.class);
    private static final long PAUSE_MS_MAX = 60_000;

    /** The first save of a transfer takes this fraction of {@code STAGING_SAVE_BYTES}. */
    private static final int FIRST_SAVE_DIVISOR = 8;

    private final ReceiveContext context;
    private final UnitApplier unit;
    private final Supplier<List<Segment>> staged;

    /** The partial entries of the last save. They stay in the store until their longer successors are there. */
    private List<Segment> partialEntries = List.of();

    /** The pause before the next save, which doubles with each save of a transfer. */
    private final Backoff backoff = new Backoff(SyncThreshold.STAGING_SAVE_MS.value(), PAUSE_MS_MAX);

    private Timers.@Nullable Timer timer;

    /** @param staged shares all segments that the session has staged */
    StagingSaver(ReceiveContext context, UnitApplier unit, Supplier<List<Segment>> staged) {
        this.context = context;
        this.unit = unit;
        this.staged = staged;
    }

    boolean isEnabled() {
        return !context.config().isServer();
    }

    /** Called when the session continues a transfer of these segments. */
    void resume(List<Segment> segments) {
        partialEntries = sharePartialEntries(segments);
    }

    private static List<Segment> sharePartialEntries(List<Segment> segments) {
        return segments.stream()
                .filter(Segment::isPartialEntry)
                .map(Segment::share)
                .toList();
    }

    /** Schedules a save, because changes have arrived. */
    void onStaged() {
        if (timer == null && isEnabled() && !context.session().isEnded()) {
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
            save(staged.get());
        }
    }

    /** Called when the transfer has ended. */
    void reset() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        backoff.reset();
        List<Segment> discarded = partialEntries;
        partialEntries = List.of();
        discarded.forEach(Segment::discard);
    }

    /** Called when the session has ended, with the segments that it leaves to the next session. */
    void close(List<Segment> left) {
        if (isEnabled() && !left.isEmpty()) {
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
        // Whatever the outcome, the rows may exist, and must be removed with the segment.
        segments.forEach(segment -> segment.blocks().markSaved());
        context.host()
                .writer()
                .submit(
                        head -> head.beside(segments.stream()
                                .flatMap(segment -> rowsOf(segment).stream())
                                .toList()),
                        decided -> {
                            if (decided instanceof Decided.Failed(Throwable cause)) {
                                log.debug(
                                        "Saving staged changes failed, so a restart would receive them again: {}",
                                        cause.getMessage());
                                done.run();
                            } else {
                                write(
                                        picked.stream()
                                                .filter(segment ->
                                                        segment.blocks().isShared())
                                                .toList(),
                                        done);
                            }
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
