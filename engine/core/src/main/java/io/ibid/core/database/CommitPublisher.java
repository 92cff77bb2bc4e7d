package io.ibid.core.database;

import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Store;
import io.ibid.core.store.read.Published;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Makes each durable commit visible: first to readers, then to the sets of permissions, then to observers, then to listeners, and last to sync sessions.
 * Loop only.
 */
sealed class CommitPublisher implements CommitPipeline.Publisher permits PrematurePublisher {
    private final Store store;
    private final TaskRecovery taskRecovery;
    private final Consumer<Commit> sets;
    private final Consumer<Commit> observers;
    private final List<Consumer<Commit>> listeners = new ArrayList<>();
    private final List<Runnable> stateListeners = new ArrayList<>();
    private final Consumer<Commit> sessions;

    CommitPublisher(
            Store store,
            TaskRecovery taskRecovery,
            Consumer<Commit> sets,
            Consumer<Commit> observers,
            Consumer<Commit> sessions) {
        this.store = store;
        this.taskRecovery = taskRecovery;
        this.sets = sets;
        this.observers = observers;
        this.sessions = sessions;
    }

    void listen(Consumer<Commit> listener) {
        listeners.add(listener);
    }

    /** Adds a listener for each published state, also for one that only changes side tables. */
    void whenPublished(Runnable listener) {
        stateListeners.add(listener);
    }

    @Override
    public void publish(Commit commit) {
        store.publish(commit);
        notifyListener(sets, commit);
        try {
            taskRecovery.guard(observers, commit);
        } catch (OutOfMemoryError full) {
            taskRecovery.recoverFromFullHeap(full); // the observers load their results again
        }
        for (int i = 0; i < listeners.size(); i++) { // an iterator would need memory
            notifyListener(listeners.get(i), commit);
        }
        notifyListener(sessions, commit);
        notifyStateListeners();
    }

    /** No listener may miss a commit, so one that a full heap has aborted gets the commit again. */
    private void notifyListener(Consumer<Commit> listener, Commit commit) {
        while (true) {
            try {
                taskRecovery.guard(listener, commit);
                return;
            } catch (OutOfMemoryError full) {
                taskRecovery.recoverFromFullHeap(full);
            }
        }
    }

    @RetriedOnFullHeap
    private void notifyStateListeners() {
        stateListeners.forEach(Runnable::run);
    }

    @Override
    public void publish(Published state) {
        store.show(state);
        notifyStateListeners();
    }

    /** Returns the snapshot from which remote peers are served. The caller closes it. Thread-safe. */
    Published snapshotForSessions() {
        return store.published();
    }
}
