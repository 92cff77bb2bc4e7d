package io.ibid.web.store;

import io.ibid.core.database.Write;
import io.ibid.core.database.WritePath;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Decision;
import io.ibid.web.engine.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The write of one statement, as a task of the loop. Unlike {@link WritePath#submit}, it is subject to the disk quota.
 */
public record LoopWrite(WritePath path, Loop loop, Decision decision, Runnable onPerformed, Consumer<Decided> onDone)
        implements Write {

    /**
     * Queues for the write lock. {@code onPerformed} runs after each write of this lock holder, before the next is
     * decided.
     */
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
        loop.execute(() -> {
            perform();
            path.release();
        });
    }

    /** Holder of the write lock, who releases it afterwards. */
    void perform() {
        List<Runnable> settles = new ArrayList<>();
        path.serve(this, (settle, isOnly) -> {
            onPerformed.run();
            settles.add(settle);
        });
        settles.forEach(Runnable::run);
    }

    @Override
    public void done(Decided decided) {
        onDone.accept(decided);
    }
}
