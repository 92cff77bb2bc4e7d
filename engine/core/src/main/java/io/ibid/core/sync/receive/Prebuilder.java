package io.ibid.core.sync.receive;

import io.ibid.core.store.decision.UnitPrebuild;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the units of a device's session whose tables a {@link TableBuild} writes before their commit, so that the
 * commit holds the write lock only briefly. It follows one backfill while that arrives. Any other large unit is built
 * after its CUT, and a progressive backfill batch by batch. Loop only.
 */
final class Prebuilder {
    /** After so many stale builds, the commit writes the tables itself. */
    private static final int ATTEMPTS_MAX = 3;

    /** Each further attempt leaves this many times as many commit numbers to other writes. */
    private static final int SPARE_COMMITS_FACTOR = 4;

    /** Skipped numbers age the resume tokens of absent peers, so a build skips at most a quarter of the kept chain. */
    private static final long SPARE_COMMITS_MAX = 16_384;

    /** A build that waits for no link leaves one commit number for this many staged bytes. */
    private static final int BYTES_PER_SPARE_COMMIT = 8 << 10;

    /**
     * A session follows a lane once it has itself received this fraction of it. The end of a session discards its
     * tables, so a link that breaks again and again would otherwise have the same ones written each time.
     */
    private static final int RECEIVED_DIVISOR = 4;

    /** Steps save nothing for edits, so a unit without a backfill is built only at this many times the size. */
    private static final int LIVE_BYTES_FACTOR = 4;

    private final ReceiveContext context;
    private final ReceiveLanes lanes;
    private final Runnable onBuilt;
    private final Attempts arriving = new Attempts();
    private final Attempts batch = new Attempts();
    private final Attempts unit = new Attempts();

    /** The lane of {@link #arriving}. */
    private @Nullable ReceiveLane followed;

    /** The build whose result the writer has. */
    private @Nullable TableBuild committing;

    private long receivedBytes;

    /** @param onBuilt continues the commits that wait for a build, and calls {@link #follow} */
    Prebuilder(ReceiveContext context, ReceiveLanes lanes, Runnable onBuilt) {
        this.context = context;
        this.lanes = lanes;
        this.onBuilt = onBuilt;
    }

    private boolean pays(long stagedBytes) {
        return !context.config().isServer() && SyncThreshold.PREBUILD_BYTES.isReachedBy(stagedBytes);
    }

    void onBackfillChunk(int bytes) {
        receivedBytes += bytes;
        follow();
    }

    /** Builds the tables of the segments that have arrived, and discards those of a lane that was abandoned. */
    void follow() {
        if (batch.build != null && lanes.backfills().stream().noneMatch(ReceiveLane::isProgressive)) {
            batch.reset();
        }
        if (followed != null && !mayFollow(followed)) {
            followed = null;
            arriving.reset();
        }
        // The commit of other tables would use up the spare commit numbers.
        if (followed == null
                && unit.build == null
                && committing == null
                && !context.session().isEnded()) {
            followed = lanes.backfills().stream()
                    .filter(lane ->
                            mayFollow(lane) && receivedBytes >= lane.staging().bytes() / RECEIVED_DIVISOR)
                    .findFirst()
                    .orElse(null);
        }
        if (followed != null) {
            arriving.extendTo(followed.staging().flushed(), SyncThreshold.PREBUILD_SPARE_COMMITS.value(), false);
        }
    }

    private boolean mayFollow(ReceiveLane lane) {
        return !lane.isProgressive() && pays(lane.staging().bytes());
    }

    /** Called when a CUT has closed the unit. If that ends the followed lane, its build continues as the unit's. */
    void onCut() {
        if (followed != null && !lanes.backfills().contains(followed)) {
            followed = null;
            unit.reset();
            unit.build = arriving.take();
        }
    }

    /**
     * Builds the tables of the flushed unit if that pays, and returns whether the unit may be committed now.
     *
     * @param lacksBases whether the unit is known to cause another NEED, which would discard its tables
     */
    boolean prepareUnit(boolean lacksBases) {
        List<Segment> segments = lanes.unit();
        boolean isWorthBuilding = !lacksBases && (lanes.hasBackfillInUnit() || paysWithoutBackfill(segments));
        if (unit.build == null && !isWorthBuilding) {
            return true;
        }
        follow();
        return unit.finish(segments) == segments.size();
    }

    /** The largest segment does not count, because steps cannot divide a single large document. */
    private boolean paysWithoutBackfill(List<Segment> segments) {
        long bytes = 0;
        long largestBytes = 0;
        for (Segment segment : segments) {
            bytes += segment.bytes();
            largestBytes = Math.max(largestBytes, segment.bytes());
        }
        return pays((bytes - largestBytes) / LIVE_BYTES_FACTOR);
    }

    boolean isBuildingUnit() {
        return unit.build != null;
    }

    /** As {@link #prepareUnit}, for a progressive batch. Returns how many of its segments may be committed now. */
    int prepareBatch(List<Segment> segments) {
        return batch.finish(segments);
    }

    /** Passes the tables of the prepared unit, if any, to the writer. {@link #onDecided} must follow. */
    @Nullable
    UnitPrebuild takeUnit(List<Segment> segments) {
        return handOver(unit, segments);
    }

    /** As {@link #takeUnit}, for the prepared batch. */
    @Nullable
    UnitPrebuild takeBatch(List<Segment> segments) {
        return handOver(batch, segments);
    }

    private @Nullable UnitPrebuild handOver(Attempts prepared, List<Segment> segments) {
        if (committing != null) {
            throw new AssertionError("the writer still has " + committing + ": " + context.session());
        }
        committing = prepared.take();
        return committing == null ? null : committing.resultFor(segments);
    }

    /** Called with any outcome of the writer, even after the end of the session. */
    void onDecided() {
        TableBuild decided = committing;
        committing = null;
        if (decided != null) {
            decided.close();
        }
    }

    void close() {
        if (unit.build != null || batch.build != null) {
            context.registry().noteInterruptedBuild();
        }
        followed = null;
        arriving.reset();
        batch.reset();
        unit.reset();
    }

    /** The successive builds of one list of segments. */
    private final class Attempts {
        private @Nullable TableBuild build;
        private int count;

        /** Returns how many of the segments may be committed now, which is 0 while their tables are being built. */
        int finish(List<Segment> segments) {
            long bytes = segments.stream().mapToLong(Segment::bytes).sum();
            if (build == null && (!pays(bytes) || context.registry().takeInterruptedBuild())) {
                return segments.size();
            }
            long spareCommits = SyncThreshold.PREBUILD_SPARE_COMMITS.cap(1 + bytes / BYTES_PER_SPARE_COMMIT);
            extendTo(segments, spareCommits, true);
            if (build == null || build.phase() == TableBuild.Phase.FAILED) {
                return segments.size();
            }
            return build.phase() == TableBuild.Phase.READY ? build.segments().size() : 0;
        }

        void extendTo(List<Segment> segments, long spareCommits, boolean isLast) {
            if (build != null && (build.phase() == TableBuild.Phase.STALE || !build.isPrefixOf(segments))) {
                TableBuild stale = build;
                build = null; // first, or the end of the session would close it again after a full heap
                stale.close();
            }
            if (build == null && count < ATTEMPTS_MAX) {
                long grown = spareCommits * (long) Math.pow(SPARE_COMMITS_FACTOR, count++);
                build = new TableBuild(context, Math.min(grown, SPARE_COMMITS_MAX), onBuilt);
            }
            if (build != null) {
                build.extendTo(segments, isLast);
            }
        }

        @Nullable
        TableBuild take() {
            TableBuild taken = build;
            build = null;
            count = 0;
            return taken;
        }

        void reset() {
            TableBuild discarded = take();
            if (discarded != null) {
                discarded.close();
            }
        }
    }
}
