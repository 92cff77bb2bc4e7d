package io.ibid.core.membership;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.SetWatch.AwaitingLoop;
import io.ibid.core.membership.SetWatch.AwaitingWorker;
import io.ibid.core.membership.SetWatch.InStep;
import io.ibid.core.membership.SetWatch.OnWorker;
import io.ibid.core.membership.SetWatch.Unwatched;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Examines each commit once for all watches, and updates only the sets that it affects. The loop makes a short update, and
 * a worker a long one. The loop's budgets grow while commits outpace the work, so they can starve no watch. Loop only.
 */
public final class SetWatcher {
    private static final Logger log = Logs.of(SetWatcher.class);

    /** Each outpaced round multiplies a budget by 2 to this power, for at most so many rounds. */
    private static final int GROWTH_BITS = 3;

    private static final int GROWING_ROUNDS = 12;

    /** What each update counts in a task of the loop, beside its steps. */
    private static final int UPDATE_STEPS = 32;

    private final Timers timers;
    private final Offload offload;
    private final Supplier<Published> published;
    private final SetIndex index = new SetIndex();
    private final Set<SetWatch> watches = new LinkedHashSet<>();

    /** Invariant: each queue has exactly the watches in the phase of its name. */
    private final Set<SetWatch> awaitingLoop = new LinkedHashSet<>();

    private final Set<SetWatch> awaitingWorker = new LinkedHashSet<>();

    /** The state at which the sets of all watches that are in step hold. It is the newest one, except during a backlog. */
    private Published.Position examined;

    private @Nullable Backlog backlog;
    private boolean isTurnScheduled;
    private int busyWorkers;
    private long head;
    private long evaluations;

    /**
     * Changes that are too many for one task of the loop. They are read from the change index of {@code after}.
     *
     * @param last the last entry that was examined
     * @param round how many backlogs have directly preceded this one
     */
    private record Backlog(
            Published before, Published after, @Nullable ChangeEntry last, int round) {}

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
        SetWatch watch = new SetWatch(this, membership, listener);
        watches.add(watch);
        awaitLoop(watch, 0);
        return watch;
    }

    void remove(SetWatch watch) {
        watch.enter(new Unwatched());
        index.remove(watch);
        awaitingLoop.remove(watch);
        awaitingWorker.remove(watch);
        watches.remove(watch);
    }

    /** Returns the newest published commit. */
    public long head() {
        return head;
    }

    /** Returns how often a watch was brought up to date, since the database was opened. */
    public long evaluations() {
        return evaluations;
    }

    Published.Position examined() {
        return examined;
    }

    boolean hasBacklog() {
        return backlog != null;
    }

    // ---- finding the affected watches

    /** Called for each published commit, before any other part can send its content. It calls no listener. */
    public void onCommit(Commit commit) {
        head = commit.id();
        if (backlog != null) {
            return;
        }
        try {
            if (!isWatched(commit) || (!commit.isLarge() && tryExamine(commit))) {
                examined = commit.after().position();
            } else {
                backlog = new Backlog(commit.before().acquire(), commit.after().acquire(), null, 0);
                scheduleTurn();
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
    private int examine(Published before, Published after, DocumentKey key) {
        return 1 + index.forEachAffected(before, after, key, watch -> awaitLoop(watch, 0));
    }

    private void examineBacklog() {
        long tests = 0;
        while (backlog != null) {
            Backlog slice = backlog;
            if (!slice.after.listsChangesAfter(examined)) {
                restart();
                return;
            }
            try (ChangeScan changes = slice.last == null
                    ? slice.after.changes(index.collections(), examined.commit(), null)
                    : slice.after.changes(index.collections(), slice.last.commit(), slice.last.key())) {
                for (ChangeEntry change = changes.next(); change != null; change = changes.next()) {
                    tests += examine(slice.before, slice.after, change.key());
                    if (SyncThreshold.SET_TURN_TESTS.isReachedBy(tests / growth(slice.round))) {
                        backlog = new Backlog(slice.before, slice.after, change, slice.round);
                        return;
                    }
                }
            }
            examined = slice.after.position();
            replaceBacklog(
                    examined.commit() < head
                            ? new Backlog(slice.after.acquire(), published.get(), null, slice.round + 1)
                            : null);
        }
    }

    private void continueBacklog() {
        if (backlog == null) {
            return;
        }
        try {
            examineBacklog();
        } catch (IbidException failure) {
            restartAfter(failure);
        }
        if (backlog != null) {
            return;
        }
        for (SetWatch watch : List.copyOf(watches)) {
            if (watch.current() != null) {
                watch.listener().onAdvanced();
            }
        }
    }

    private static long growth(int rounds) {
        return 1L << (GROWTH_BITS * Math.min(rounds, GROWING_ROUNDS));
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
        replaceBacklog(null);
        awaitingWorker.clear();
        isTurnScheduled = false;
        for (SetWatch watch : watches) {
            if (!(watch.phase() instanceof OnWorker)) {
                awaitLoop(watch, 0);
            }
        }
        index.clear();
        try (Published newest = published.get()) {
            examined = newest.position();
            head = newest.commitId();
        }
    }

    private void replaceBacklog(@Nullable Backlog next) {
        Backlog ended = backlog;
        backlog = next;
        if (ended != null) {
            ended.before.close();
            ended.after.close();
        }
    }

    /** Called after the loop has ended. */
    public void close() {
        replaceBacklog(null);
    }

    // ---- updating

    Timers.Timer scheduleTick(SetWatch watch) {
        return timers.after(SyncThreshold.SET_CLOCK_TICK_MS.startTimer(), () -> {
            SyncThreshold.SET_CLOCK_TICK_MS.expired();
            awaitLoop(watch, 0);
        });
    }

    private void awaitLoop(SetWatch watch, int outdatedEvaluations) {
        watch.enter(new AwaitingLoop(outdatedEvaluations));
        awaitingLoop.add(watch);
        scheduleTurn();
    }

    private void scheduleTurn() {
        if (!isTurnScheduled && (backlog != null || !awaitingLoop.isEmpty())) {
            // A short update precedes the sessions' own tasks, which would hide a missing gate.
            timers.after(Ablation.SEND_WITH_STALE_SETS.isOn() ? 50 : 0, this::runTurn);
            isTurnScheduled = true;
        }
    }

    private void runTurn() {
        isTurnScheduled = false;
        try {
            continueBacklog();
            long steps = 0;
            while (backlog == null && !awaitingLoop.isEmpty() && !SyncThreshold.SET_TURN_TESTS.isReachedBy(steps)) {
                steps += UPDATE_STEPS + updateOnLoop(awaitingLoop.iterator().next());
            }
        } finally {
            scheduleTurn();
        }
    }

    /** Returns the steps that the attempt has taken. */
    private long updateOnLoop(SetWatch watch) {
        if (!(watch.phase() instanceof AwaitingLoop(int outdated))) {
            throw new AssertionError("the loop's queue has a watch that is " + watch.phase());
        }
        awaitingLoop.remove(watch);
        SetBudget budget = new SetBudget(SyncThreshold.SET_LOOP_STEPS.value() * growth(outdated));
        FilledSets sets;
        try (Published newest = published.get()) {
            if (!newest.position().equals(examined)) {
                restart(); // a salvage has replaced the state without a commit
                return 0;
            }
            sets = watch.membership().tryAt(newest, budget);
        } catch (IbidException failure) {
            fail(watch, failure);
            return budget.spent();
        }
        if (sets == null) {
            watch.enter(new AwaitingWorker(outdated));
            awaitingWorker.add(watch);
            startWorkers();
        } else {
            evaluations++;
            index.put(watch, sets);
            watch.enter(new InStep(sets));
            watch.listener().onAdvanced();
        }
        return budget.spent();
    }

    private void startWorkers() {
        while (!awaitingWorker.isEmpty() && !SyncThreshold.SET_CONCURRENT_EVALUATIONS.isReachedBy(busyWorkers)) {
            SetWatch watch = awaitingWorker.iterator().next();
            if (!(watch.phase() instanceof AwaitingWorker(int outdated))) {
                throw new AssertionError("the workers' queue has a watch that is " + watch.phase());
            }
            Membership membership = watch.membership();
            OnWorker working = new OnWorker(outdated);
            offload.run(() -> updateOffLoop(membership), failure -> onWorkerDone(watch, failure));
            busyWorkers++;
            awaitingWorker.remove(watch);
            watch.enter(working);
        }
    }

    private void updateOffLoop(Membership membership) {
        try (Published snapshot = published.get()) {
            membership.atPublished(snapshot);
        }
    }

    private void onWorkerDone(SetWatch watch, @Nullable Throwable failure) {
        if (--busyWorkers < 0) {
            throw new AssertionError("more evaluations of sets have ended than have begun");
        }
        if (watch.phase() instanceof OnWorker(int outdated)) {
            if (failure == null) {
                awaitLoop(watch, outdated + 1);
            } else {
                fail(watch, failure);
            }
        }
        startWorkers();
    }

    private void fail(SetWatch watch, Throwable cause) {
        remove(watch);
        watch.listener().onFailed(cause);
    }
}
