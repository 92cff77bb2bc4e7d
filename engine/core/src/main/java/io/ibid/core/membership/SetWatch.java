package io.ibid.core.membership;

import io.ibid.core.env.Timers;
import org.jspecify.annotations.Nullable;

/** Follows one login's sets through the commits and the time. Loop only. */
public final class SetWatch {

    /** Called on the loop, in a task of the watcher's own. */
    public interface Listener {
        /** Called when {@link SetWatch#current} has sets again, which may be other ones. */
        default void onAdvanced() {}

        /** Called when the sets cannot be evaluated. The watch is closed. */
        void onFailed(Throwable cause);
    }

    /** In each phase, {@code evaluations} counts the runs on a worker since the watch was last in step. */
    sealed interface WatchPhase {}

    /** The sets are indexed, and hold wherever the watcher has examined the changes. */
    record InStep(FilledSets sets) implements WatchPhase {}

    /** The loop will try to update the sets. */
    record AwaitingLoop(int evaluations) implements WatchPhase {}

    record AwaitingWorker(int evaluations) implements WatchPhase {}

    record OnWorker(int evaluations) implements WatchPhase {}

    record Unwatched() implements WatchPhase {}

    private final SetWatcher watcher;
    private final Membership membership;
    private final Listener listener;
    private WatchPhase phase = new AwaitingLoop(0);

    /** The timer of the next update for {@code clock()}; null unless the watch is in step and its sets call that. */
    private Timers.@Nullable Timer tick;

    SetWatch(SetWatcher watcher, Membership membership, Listener listener) {
        this.watcher = watcher;
        this.membership = membership;
        this.listener = listener;
    }

    /** Returns the sets at the newest published commit, or null while the watch is behind. */
    public @Nullable FilledSets current() {
        shareProgress();
        return phase instanceof InStep(FilledSets sets) && !watcher.hasBacklog() ? sets : null;
    }

    public Membership membership() {
        shareProgress();
        return membership;
    }

    /** Spares the membership the changes that the watcher has examined. */
    private void shareProgress() {
        if (phase instanceof InStep(FilledSets sets)) {
            membership.onFollowed(sets, watcher.examined());
        }
    }

    /** Idempotent. */
    public void close() {
        watcher.remove(this);
    }

    Listener listener() {
        return listener;
    }

    WatchPhase phase() {
        return phase;
    }

    void enter(WatchPhase next) {
        boolean isLegal = switch (next) {
            case InStep entered -> phase instanceof AwaitingLoop;
            case AwaitingLoop entered -> !(phase instanceof Unwatched);
            case AwaitingWorker entered -> phase instanceof AwaitingLoop;
            case OnWorker entered -> phase instanceof AwaitingWorker;
            case Unwatched entered -> true;
        };
        if (!isLegal) {
            throw new AssertionError("a watch cannot go from " + phase + " to " + next);
        }
        shareProgress();
        if (tick != null) {
            tick.cancel();
        }
        tick = next instanceof InStep(FilledSets sets) && sets.readsClock() ? watcher.scheduleTick(this) : null;
        phase = next;
    }
}
