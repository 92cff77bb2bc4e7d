package io.ibid.runtime.calls;

import io.ibid.core.live.Differ;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.observer.Observer;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementWarnings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The observers of clients. Each sends a {@link ResultPatch}, and then nothing until its client asks for more, so a
 * slow client skips states.
 */
final class ObserverCalls {
    private final Engine engine;
    private final CallOrder order;
    private final StatementWarnings warnings;
    private final Map<WatchKey, Sender> senders = new LinkedHashMap<>();

    ObserverCalls(Engine engine, CallOrder order, StatementWarnings warnings) {
        this.engine = engine;
        this.order = order;
        this.warnings = warnings;
    }

    void observe(Call watch) {
        LiveSelect select =
                engine.runner().prepareLive(watch.text("query"), watch.queryArguments(), ExecuteOptions.STANDARD);
        order.afterWrites(watch, () -> {
            WatchKey key = WatchKey.of(watch);
            Sender sender = new Sender(watch);
            Observer observer = engine.observers().start(select, ExecuteOptions.STANDARD, sender);
            senders.put(key, sender);
            watch.onCancel(() -> {
                senders.remove(key, sender);
                observer.close();
            });
        });
    }

    void next(Call request) {
        Sender sender = senders.get(WatchKey.inArgument(request, "observer"));
        if (sender != null) {
            sender.next.run();
        }
        request.reply(Value.NULL);
    }

    /** Runs on the observer's executor, one delivery at a time. */
    private final class Sender implements Observer.Listener {
        private final Call watch;
        private volatile Runnable next = () -> {};
        private Differ differ = new Differ();

        /** The size of the result that {@link #differ} holds. The client drops its rows if a patch builds on 0 rows. */
        private int lastSize;

        Sender(Call watch) {
            this.watch = watch;
        }

        @Override
        public void changed(Execution result, Runnable next) {
            this.next = next;
            try {
                List<ResultRow> rows = result.rest();
                warnings.log(watch.text("query"), result.warnings());
                ResultPatch patch = ResultPatch.of(lastSize, rows, differ.difference(rows));
                watch.emit(Replies.stream(watch, patch.rows())
                        .with("base", Value.of(lastSize))
                        .with("runs", new Value.Array(patch.runs())));
                lastSize = rows.size();
            } catch (RuntimeException | Error e) {
                failed(watch.text("query"), e);
                next.run();
            }
        }

        @Override
        public void failed(String statement, Throwable failure) {
            differ = new Differ();
            lastSize = 0;
            watch.emit(Value.Struct.EMPTY.with("error", Calls.describe(failure)));
        }
    }
}
