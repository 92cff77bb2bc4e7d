package io.ibid.cluster.archive;

import io.ibid.server.database.RestorePoint;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What an archive must hold, and what it may hold. Servers upload in the background, so each rule has two sides: what
 * was confirmed obliges the product, and what may have arrived excuses it. The model knows sets of changes, and nothing
 * of generations or segments.
 */
final class ArchiveModel {
    /** One start of a server with the archive. */
    static final class Run {
        final String id;
        final ModelFolder lineage;
        final Instant started;

        /** {@link Instant#MAX} while it runs. */
        Instant ended = Instant.MAX;

        /** Whether the server has reported anything as archived. Until then the archive may not know the run. */
        boolean isArchived;

        Run(String id, ModelFolder lineage, Instant started) {
            this.id = id;
            this.lineage = lineage;
            this.started = started;
        }

        @Override
        public String toString() {
            return "run " + id + " with " + lineage.changes + ", confirmed " + lineage.confirmed;
        }
    }

    private final Duration retention;
    private final InstantSource trueClock;

    /** In the order of their starts. */
    private final List<Run> runs = new ArrayList<>();

    ArchiveModel(Duration retention, InstantSource trueClock) {
        this.retention = retention;
        this.trueClock = trueClock;
    }

    void add(Run run) {
        runs.add(run);
    }

    List<Run> runs() {
        return runs;
    }

    /** Returns the runs whose confirmed changes the archive must be able to restore. */
    List<Run> protectedRuns() {
        return runs.stream()
                .filter(run -> run.isArchived && !mayHaveExpired(run))
                .toList();
    }

    /** Whether a server that has given up all that it lacks of a run did so a retention ago. */
    boolean mayHaveExpired(Run run) {
        return runs.stream().anyMatch(other -> {
            Set<ModelChange> lacking = ModelFolder.without(run.lineage.confirmed, other.lineage.changes);
            return !other.lineage.changes.containsAll(run.lineage.changes)
                    && !other.lineage.perhapsAbandoned.isEmpty()
                    && other.lineage.perhapsAbandoned.containsAll(lacking)
                    && isBeyondRetention(other.started);
        });
    }

    /** Whether servers have run for a whole retention since a time. */
    boolean isBeyondRetention(Instant time) {
        Instant now = trueClock.instant();
        Duration running = Duration.ZERO;
        Instant counted = time;
        for (Run run : runs) {
            Instant from = run.started.isAfter(counted) ? run.started : counted;
            Instant to = run.ended.isBefore(now) ? run.ended : now;
            if (to.isAfter(from)) {
                running = running.plus(Duration.between(from, to));
                counted = to;
            }
        }
        return running.compareTo(retention) >= 0;
    }

    /** Returns the changes with which the archive has certainly continued a folder, and that nobody has given up. */
    Set<ModelChange> certainlyAhead(ModelFolder folder) {
        Set<ModelChange> ahead = new TreeSet<>();
        for (Run run : protectedRuns()) {
            if (run.lineage.changes.containsAll(folder.changes)) {
                ahead.addAll(run.lineage.confirmed);
            }
        }
        ahead.removeAll(folder.changes);
        ahead.removeAll(folder.perhapsAbandoned);
        runs.forEach(run -> ahead.removeAll(run.lineage.perhapsAbandoned));
        return ahead;
    }

    /** Whether the archive may have continued a folder with changes that the folder's operator has not given up. */
    boolean mayBeAhead(ModelFolder folder) {
        // Once a folder's own branch is gone, any other continues what is left of it.
        boolean hasExpired = runs.stream().anyMatch(this::mayHaveExpired);
        Set<ModelChange> whole = ModelFolder.without(folder.changes, folder.perhapsUnfinished);
        return runs.stream()
                .filter(run -> hasExpired || run.lineage.changes.containsAll(folder.confirmed))
                .anyMatch(run -> !folder.abandoned.containsAll(ModelFolder.without(run.lineage.changes, whole)));
    }

    /** Lets a folder give up what it lacks of a run. */
    static void abandon(Run run, ModelFolder folder) {
        folder.abandoned.addAll(ModelFolder.without(run.lineage.confirmed, folder.changes));
        folder.perhapsAbandoned.addAll(ModelFolder.without(run.lineage.changes, folder.changes));
    }

    /** Whether two runs may each have changes that the other lacks, and may differ at a point. */
    boolean mayBeForkedAt(RestorePoint point, String database) {
        return runs.stream()
                .anyMatch(one -> runs.stream()
                        .anyMatch(other -> !one.lineage.changes.containsAll(other.lineage.changes)
                                && !other.lineage.changes.containsAll(one.lineage.changes)
                                && one.lineage
                                        .boundsAt(point, database)
                                        .filter(bounds -> !other.lineage.changes.containsAll(bounds.most()))
                                        .isPresent()));
    }

    /** @param time {@link Instant#MAX} for the newest state */
    boolean mayHaveGapAt(Instant time) {
        return runs.stream().anyMatch(run -> run.lineage.hasGapAt(time));
    }

    /** Whether a clock may have shown a time twice. */
    boolean mayHaveRepeated(Instant time) {
        return runs.stream().anyMatch(run -> run.lineage.wasSetBackAfter(time));
    }

    /** Whether a wrong clock may hide where a time lies. */
    boolean mayBeAmbiguous(Instant time) {
        return runs.stream().anyMatch(run -> run.lineage.hasJumpAround(time));
    }
}
