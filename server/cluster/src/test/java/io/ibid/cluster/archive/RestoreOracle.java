package io.ibid.cluster.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.archive.ArchiveModel.Run;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.database.RestorePoint;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Judges the restores to one point.
 *
 * @param database whose commit the point names
 * @param time the true time of the point; {@link Instant#MAX} for the newest state
 */
record RestoreOracle(ArchiveModel model, RestorePoint point, String database, Instant time) {
    /** A restored state, as the changes of a run. */
    record Match(Run run, Set<ModelChange> changes) {}

    /** Checks that a restore has given a state that the branch which it names had at the point. */
    Match checkState(String branch, Map<String, Set<String>> contents, boolean isPartial) {
        Run run = model.runs().stream()
                .filter(known -> known.id.equals(branch))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the restore names the unknown branch " + branch));
        return checkState(run, contents, isPartial);
    }

    private Match checkState(Run run, Map<String, Set<String>> contents, boolean isPartial) {
        String restored = "the restore gave " + contents + " for " + run;
        ModelFolder.Bounds bounds = run.lineage
                .boundsAt(point, database)
                .orElseThrow(() -> new AssertionError(restored + ", which has not reached " + point));
        Set<ModelChange> changes = run.lineage
                .explain(contents, bounds.most())
                .orElseThrow(() -> new AssertionError(restored + ", which never had that state"));
        if (!isPartial) {
            assertThat(contents.get(ModelChange.MAIN))
                    .as("%s, without a database that it lists", restored)
                    .filteredOn(item -> item.startsWith("database "))
                    .allMatch(item -> contents.containsKey(item.substring("database ".length())));
        }
        requireNone(ModelFolder.without(changes, bounds.most()), restored + ", with changes after the point");
        if (run.isArchived && !model.mayHaveExpired(run)) {
            requireNone(ModelFolder.without(bounds.least(), changes), restored + ", without confirmed changes");
            int last = changes.stream()
                    .filter(change ->
                            change.kind() != ModelChange.Kind.INVISIBLE && run.lineage.confirmed.contains(change))
                    .mapToInt(ModelChange::number)
                    .max()
                    .orElse(0);
            Set<ModelChange> earlier =
                    run.lineage.where(change -> change.number() < last && run.lineage.confirmed.contains(change));
            requireNone(ModelFolder.without(earlier, changes), restored + ", with databases of different moments");
        }
        return new Match(run, changes);
    }

    /** Checks that no branch is hidden: what each run had confirmed at the point is in one of the restored states. */
    void checkComplete(List<Match> restored) {
        if (!(point instanceof RestorePoint.Newest) && (model.isBeyondRetention(time) || model.mayHaveGapAt(time))) {
            return;
        }
        for (Run run : model.protectedRuns()) {
            if (point instanceof RestorePoint.Time && run.lineage.hasJumpAround(time)) {
                continue; // its clock may never have shown that time
            }
            Set<ModelChange> least = run.lineage
                    .boundsAt(point, database)
                    .filter(bounds -> !(point instanceof RestorePoint.Commit(long commit))
                            || bounds.least().stream()
                                    .anyMatch(
                                            change -> change.database().equals(database) && change.commit() == commit))
                    .map(ModelFolder.Bounds::least)
                    .orElse(Set.of());
            if (restored.stream().noneMatch(match -> match.changes().containsAll(least))) {
                throw new AssertionError("no restore has " + least + " of " + run + "; they gave "
                        + restored.stream().map(Match::changes).toList());
            }
        }
    }

    /** Checks that the model sees the fork for which a restore has offered branches. */
    void checkFork(IbidException refusal) {
        // On a branch whose clock was set back, the time may also name a state after the fork.
        boolean isRepeated = point instanceof RestorePoint.Time && model.mayHaveRepeated(time);
        if (!model.mayBeForkedAt(isRepeated ? RestorePoint.NEWEST : point, database)) {
            throw new AssertionError("the model sees one branch, but: " + refusal.getMessage(), refusal);
        }
    }

    /**
     * Checks that the model sees a reason for any other refusal. No object is ever damaged, so none may be missed.
     *
     * @param branch the branch that the restore was asked for, or null
     */
    void checkRefusal(IbidException refusal, @Nullable String branch) {
        boolean namesCommits = String.valueOf(refusal.getMessage()).contains("--commit");
        boolean isJustified = model.mayHaveGapAt(time)
                || model.runs().stream().anyMatch(run -> run.id.equals(branch) && model.mayHaveExpired(run))
                || namesUnarchivedRun(refusal)
                || switch (point) {
                    case RestorePoint.Newest newest -> false;
                    case RestorePoint.Commit commit -> model.isBeyondRetention(time);
                    case RestorePoint.Time(Instant wanted) ->
                        model.isBeyondRetention(wanted)
                                || model.mayBeAmbiguous(wanted)
                                || (namesCommits && model.mayHaveRepeated(wanted));
                };
        if (!isJustified || refusal.code() == ErrorCode.STORE_CORRUPT) {
            throw new AssertionError("the model sees no reason for: " + refusal.getMessage(), refusal);
        }
    }

    /** Whether the refusal misses a database of a run that has not yet reported anything as archived. */
    private boolean namesUnarchivedRun(IbidException refusal) {
        String message = String.valueOf(refusal.getMessage());
        return model.runs().stream()
                .anyMatch(run -> !run.isArchived && message.contains(run.id + " has archived nothing of it"));
    }

    private static void requireNone(Set<ModelChange> changes, String failure) {
        if (!changes.isEmpty()) {
            throw new AssertionError(failure + ": " + changes);
        }
    }
}
