package io.ibid.web.store;

import io.ibid.core.live.Differ;
import io.ibid.core.live.LiveQuery;
import io.ibid.core.live.LiveResult;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementRunner;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.web.engine.Call;
import io.ibid.web.engine.Calls;
import io.ibid.web.engine.Loop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The observers of pages. Each sends a {@link ResultPatch}, and then nothing until its page asks for more, so a slow
 * page skips states.
 */
final class Observers {
    private record Key(String client, long watch) {}

    private final StatementRunner runner;
    private final Loop loop;
    private final CallOrder order;
    private final StatementWarnings warnings;
    private final Map<Key, LiveQuery> queries = new HashMap<>();

    Observers(StatementRunner runner, Loop loop, CallOrder order, StatementWarnings warnings) {
        this.runner = runner;
        this.loop = loop;
        this.order = order;
        this.warnings = warnings;
    }

    void observe(Call call) {
        LiveSelect select =
                new LiveSelect(runner.prepare(call.text("query"), ExecuteOptions.STANDARD), Arguments.of(call));
        order.read(call, () -> {
            Key key = new Key(call.client(), call.id());
            LiveQuery query = runner.database().liveQueries().observe(select, new Sender(call));
            queries.put(key, query);
            call.onCancel(() -> {
                queries.remove(key, query);
                query.close();
            });
        });
    }

    void next(Call call) {
        LiveQuery query = queries.get(new Key(call.client(), call.integer("observer")));
        if (query != null) {
            query.ready();
        }
        call.reply(Value.NULL);
    }

    private final class Sender implements LiveQuery.Listener {
        private final Call call;
        private Differ differ = new Differ();

        /** The size of the result that {@link #differ} holds. The page drops its own when a patch builds on 0 rows. */
        private int lastSize;

        /**
         * An observer rests for as long as its last result took, so that a slow query leaves half of the thread to
         * writes and sync.
         */
        private long restsUntilMs;

        Sender(Call call) {
            this.call = call;
        }

        @Override
        public void changed(LiveQuery query) {
            loop.after(restsUntilMs - loop.monotonicMs(), () -> deliver(query));
        }

        @Override
        public void resume(LiveQuery query) {
            loop.execute(query::resume);
        }

        /** A query that fails runs again after the next change. */
        private void deliver(LiveQuery query) {
            if (query.isClosed()) {
                return;
            }
            long startMs = loop.monotonicMs();
            try {
                LiveResult kept = query.begin();
                send(kept == null ? run(query.select()) : kept.rows());
            } catch (RuntimeException | Error e) {
                differ = new Differ();
                lastSize = 0;
                call.emit(Value.Struct.EMPTY.with("error", Calls.describe(e)));
                query.ready();
            }
            long endMs = loop.monotonicMs();
            restsUntilMs = endMs + (endMs - startMs);
        }

        private List<ResultRow> run(LiveSelect select) {
            try (Execution execution = runner.rerun(select.statement(), select.arguments(), ExecuteOptions.STANDARD)
                    .read(() -> {})) {
                List<ResultRow> rows = execution.rest();
                warnings.tell(select.statement().text(), execution.warnings());
                return rows;
            }
        }

        private void send(List<ResultRow> rows) {
            ResultPatch patch = ResultPatch.of(lastSize, rows, differ.difference(rows));
            call.emit(Replies.stream(call, patch.rows())
                    .with("base", Value.of(lastSize))
                    .with("runs", new Value.Array(patch.runs())));
            lastSize = rows.size();
        }
    }
}
