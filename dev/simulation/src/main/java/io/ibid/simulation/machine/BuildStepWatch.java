package io.ibid.simulation.machine;

import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.sync.session.Interceptor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports each step in which a session builds the tables of a unit. Such a step makes no commit and sends nothing. */
record BuildStepWatch(Runnable onStep) implements Interceptor {

    @Override
    public Writer wrap(Writer writer) {
        return new Writer() {
            @Override
            public void prepare(Consumer<Head> step, Consumer<@Nullable Throwable> done) {
                writer.prepare(step.andThen(head -> onStep.run()), done);
            }

            @Override
            public void submit(Decision decision, Consumer<Decided> done) {
                writer.submit(decision, done);
            }

            @Override
            public void submitShared(Decision decision, Consumer<Decided> done) {
                writer.submitShared(decision, done);
            }

            @Override
            public void submitBlob(Decision decision, Consumer<Decided> done) {
                writer.submitBlob(decision, done);
            }

            @Override
            public void reserveSpace(long bytes) {
                writer.reserveSpace(bytes);
            }
        };
    }
}
