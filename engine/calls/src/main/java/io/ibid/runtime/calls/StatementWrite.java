package io.ibid.runtime.calls;

import io.ibid.core.database.Write;
import io.ibid.core.database.WritePath;
import io.ibid.core.env.Offload;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The write of a statement for which no thread waits. Unlike {@link WritePath#submit}, it is subject to the disk quota.
 *
 * @param onPerformed runs after each write of this lock holder, before the next one is decided
 * @param onDone runs on the loop, once the write is durable or has failed
 */
public record StatementWrite(
        WritePath path, Offload offload, Decision decision, Runnable onPerformed, Consumer<Decided> onDone)
        implements Write {
    /** Queues for the write lock. */
    public void submit() {
        path.request(this);
    }

    @Override
    public String who() {
        return "A statement";
    }

    @Override
    public boolean isShared() {
        return false;
    }

    @Override
    public void granted() {
        performAndRelease(() -> {});
    }

    /**
     * Performs the write off the loop, and releases the write lock, which the caller holds.
     *
     * @param performed runs on the loop, before any task of the next lock holder
     */
    void performAndRelease(Runnable performed) {
        List<Runnable> settles = new ArrayList<>();
        offload.run(
                () -> serve(settles),
                failure -> {
                    try {
                        performed.run();
                    } finally { // the pipeline must get every commit
                        for (int i = 0; i < settles.size(); i++) {
                            settles.get(i).run();
                        }
                    }
                    if (settles.isEmpty() && failure != null) {
                        done(new Decided.Failed(failure));
                    }
                },
                path::release);
    }

    /** Performs the write on the loop. The caller holds the write lock, and releases it afterwards. */
    void performHere() {
        List<Runnable> settles = new ArrayList<>();
        serve(settles);
        settles.forEach(Runnable::run);
    }

    private void serve(List<Runnable> settles) {
        path.serve(this, (settle, isOnly) -> {
            onPerformed.run();
            settles.add(settle);
        });
    }

    @Override
    public void done(Decided decided) {
        onDone.accept(decided);
    }
}
