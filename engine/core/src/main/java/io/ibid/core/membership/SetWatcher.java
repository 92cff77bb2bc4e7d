package io.ibid.core.membership;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Examines each commit once for all watches, and evaluates only the sets that it affects. A watch is in the
 * {@link SetIndex}, or waits for its evaluation, or is being evaluated off the loop. Each evaluation advances its watch,
 * so no stream of commits can starve one. Loop only.
 */
public final class SetWatcher {
    private static final Logger log = Logs.of(SetWatcher.class);

    private final Timers timers;
    private final Offload offload;
    private final Supplier<Published> published;
    private final SetIndex index = new SetIndex();
    private final Set<SetWatch> watches = new LinkedHashSet<>();
    private final Set<SetWatch> waiting = new LinkedHashSet<>();
    private final Set<SetWatch> evaluating = new LinkedHashSet<>();
    private final NarrowingWatches narrowing = new NarrowingWatches();

    /** The newest published commit. */
    private long head;

    /** The state up to which all changes were tested against the index. It is behind only during a backlog. */
    private Published.Position examined;

    private @Nullable Backlog backlog;
    private long evaluations;

    /**
     * Changes that are too many for one task of the loop. They are read from the change index of one snapshot.
     *
     * @param commit with {@code document}, the last entry that was examined
     */
    private record Backlog(
            Published snapshot, long commit, @Nullable DocumentKey document) {}

    /** @param published opens the newest durable state, which the caller closes */
    public SetWatcher(Timers timers, Offload offload, Supplier<Published> published) {
        this.timers = timers;
        this.offload = offload;
        this.published = published;
        try (Published opened = published.get()) {
            this.examined = opened.position();
            this.head = opened.commitId();
        }
    }

    /** Starts a watch that no change ends. It never calls the listener from within this call. */
    public SetWatch follow(Membership membership, SetWatch.Listener listener) {
        return watch(membership, null, listener);
    }

    /** Starts to check that the sets give these permissions. It never calls the listener from within this call. */
    public SetWatch watch(Membership membership, @Nullable Permissions permissions, SetWatch.Listener listener) {
        SetWatch watch = new SetWatch(this, membership, permissions, listener, null);
        watches.add(watch);
        waiting.add(watch);
        startEvaluations();
        return watch;
    }

    /** Like {@link #watch}, but if changes outpace the device, a loss only narrows {@link SetWatch#remaining}. */
    public SetWatch watchNewSession(Membership membership, Permissions permissions, SetWatch.Listener listener) {
        FilledSets issued = membership.outpacedSets(permissions);
        if (issued != null) {
            RemainingRights remaining = new RemainingRights(membership.template(), issued);
            SetWatch watch = new SetWatch(this, membership, permissions, listener, remaining);
            try (Published newest = published.get()) {
                if (narrowing.tryAdd(watch, issued, newest)) {
                    return watch;
                }
            }
        }
        return watch(membership, permissions, listener);
    }

    void remove(SetWatch watch) {
        narrowing.remove(watch);
        watch.onLeftIndex();
        index.remove(watch);
        waiting.remove(watch);
        watches.remove(watch);
    }

    /** Returns the newest published commit. */
    public long head() {
        return head;
    }

    /** Returns how often a watch was checked off the loop, since the database was opened. */
    public long evaluations() {
        return evaluations;
    }

    Published.Position examined() {
        return examined;
    }

    // ---- finding the affected watches

    /** Called for each published commit, before any other part can send its content. */
    public void onCommit(Commit commit) {
        head = commit.id();
        narrowing.onCommit(commit.after());
        if (backlog != null) {
            return;
        }
        try {
            if (!isWatched(commit) || (!commit.isLarge() && tryExamine(commit))) {
                examined = commit.after().position();
            } else {
                continueLater(new Backlog(commit.after().acquire(), examined.commit(), null));
            }
        } catch (IbidException failure) {
            restartAfter(failure);
        }
    }

    private boolean isWatched(Commit commit) {
        for (String collection : commit.collections()) {
            if (index.covers(collection)) {
                return true;
            }
        }
        return false;
    }

    private boolean tryExamine(Commit commit) {
        long tests = 0;
        for (Touch touch : commit.touched()) {
            if (SyncThreshold.SET_TURN_TESTS.isReachedBy(tests)) {
                return false;
            }
            tests += examine(commit.before(), commit.after(), touch.key());
        }
        return true;
    }

    /** Wakes the watches that the document affects, and returns the cost of that in tests. */
    private int examine(@Nullable Published before, Published state, DocumentKey key) {
        List<SetWatch> affected = new ArrayList<>();
        int tests = index.findAffected(before, state, key, affected);
        for (SetWatch watch : affected) {
            if (watch.isIndexed() && watch.seenCommit() < state.commitId()) {
                watch.onLeftIndex();
                index.remove(watch);
                waiting.add(watch);
            }
        }
        startEvaluations();
        return 1 + tests;
    }

    private void continueLater(Backlog rest) {
        backlog = rest;
        timers.after(0, () -> {
            if (rest.equals(backlog)) {
                try {
                    examineSlice(rest);
                } catch (IbidException failure) {
                    restartAfter(failure);
                }
            }
        });
    }

    private void examineSlice(Backlog slice) {
        Published snapshot = slice.snapshot;
        if (!snapshot.listsChangesAfter(examined)) {
            restart();
            return;
        }
        try (ChangeScan changes = snapshot.changes(index.collections(), slice.commit, slice.document)) {
            long tests = 0;
            for (ChangeEntry change = changes.next(); change != null; change = changes.next()) {
                tests += examine(null, snapshot, change.key());
                if (SyncThreshold.SET_TURN_TESTS.isReachedBy(tests)) {
                    continueLater(new Backlog(snapshot, change.commit(), change.key()));
                    return;
                }
            }
        }
        examined = snapshot.position();
        dropBacklog();
        if (examined.commit() < head) {
            continueLater(new Backlog(published.get(), examined.commit(), null));
        }
        for (SetWatch watch : List.copyOf(watches)) {
            if (watch.isIndexed()) {
                watch.reportAdvance();
            }
        }
    }

    private void restartAfter(IbidException failure) {
        log.debug(
                "Cannot examine the changes up to commit {}, so each watch reads them and reports its own failure",
                head,
                failure);
        restart();
    }

    /** Checks every watch anew, because changes may have been missed. Idempotent. */
    public void restart() {
        narrowing.endAll();
        dropBacklog();
        watches.forEach(SetWatch::onLeftIndex);
        index.clear();
        try (Published newest = published.get()) {
            examined = newest.position();
            head = newest.commitId();
        }
        watches.stream().filter(watch -> !evaluating.contains(watch)).forEach(waiting::add);
        startEvaluations();
    }

    private void dropBacklog() {
        if (backlog != null) {
            backlog.snapshot.close();
            backlog = null;
        }
    }

    /** Called after the loop has ended. */
    public void close() {
        dropBacklog();
    }

    // ---- evaluating

    private void startEvaluations() {
        while (!waiting.isEmpty() && !SyncThreshold.SET_CONCURRENT_EVALUATIONS.isReachedBy(evaluating.size())) {
            SetWatch watch = waiting.iterator().next();
            Evaluation evaluation = new Evaluation(watch);
            offload.run(evaluation::run, evaluation::done);
            waiting.remove(watch);
            evaluating.add(watch);
            evaluations++;
        }
    }

    private final class Evaluation {
        private final SetWatch watch;
        private final Membership membership;
        private Membership.@Nullable Verified result;

        Evaluation(SetWatch watch) {
            this.watch = watch;
            this.membership = watch.membership();
        }

        /** Runs off the loop. */
        void run() {
            try (Published snapshot = published.get()) {
                result = new Membership.Verified(membership.at(snapshot), snapshot.position());
            }
        }

        void done(@Nullable Throwable failure) {
            boolean isWanted = evaluating.remove(watch) && watches.contains(watch);
            startEvaluations();
            if (!isWanted) {
                return;
            }
            if (result == null) {
                watch.close();
                watch.listener().onFailed(Objects.requireNonNull(failure));
            } else if (!watch.admits(result.sets())) {
                watch.close();
                watch.listener().onChanged();
            } else {
                catchUp(result);
                watch.reportAdvance();
            }
        }

        /** Returns the watch to the index, unless the commits during its evaluation need another one. */
        private void catchUp(Membership.Verified verified) {
            try (Published newest = published.get()) {
                if (verified.sets().holdAt(newest, verified.position(), 0)) {
                    index.add(watch, verified.sets());
                    watch.onVerified(new Membership.Verified(verified.sets(), newest.position()), true);
                    return;
                }
            } catch (IbidException failure) {
                log.debug("Cannot read the newest changes, so the next evaluation reports the failure", failure);
            }
            watch.onVerified(verified, false);
            waiting.add(watch);
            startEvaluations();
        }
    }
}
