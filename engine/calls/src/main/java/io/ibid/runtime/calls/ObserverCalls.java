package io.ibid.runtime.calls;

import io.ibid.core.live.Differ;
import io.ibid.core.live.Difference;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.observer.Observer;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementWarnings;
import java.util.ArrayList;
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
        ExecuteOptions how = watch.flag("isFlexible") ? ExecuteOptions.FLEXIBLE : ExecuteOptions.STANDARD;
        LiveSelect select = engine.runner().prepareLive(watch.text("query"), watch.queryArguments(), how);
        Sender sender = new Sender(watch);
        order.afterWrites(watch, () -> {
            WatchKey key = WatchKey.of(watch);
            Observer observer = engine.observers().start(select, how, sender);
            senders.putIfAbsent(key, sender); // the watch may be cancelled by now, and another one have its id
            watch.onCancel(() -> {
                senders.remove(key, sender);
                observer.close();
            });
        });
    }

    void next(Call request) {
        Sender sender = senders.get(WatchKey.inArgument(request, "observer"));
        if (sender != null) {
            sender.gate.onRequested();
        }
        request.reply(Value.NULL);
    }

    /**
     * Allows the next delivery once the client has asked for it and the present one is sent. The request may come
     * first, and two deliveries at once would build their patches on each other's half-written state. Thread-safe.
     */
    private static final class DeliveryGate {
        /** Both threads may run it, and the second call has no effect. */
        private final Runnable allowNext;

        private volatile boolean isRequested;
        private volatile boolean isSent;

        DeliveryGate(Runnable allowNext) {
            this.allowNext = allowNext;
        }

        void onRequested() {
            isRequested = true;
            if (isSent) {
                allowNext.run();
            }
        }

        void onSent() {
            isSent = true;
            if (isRequested) {
                allowNext.run();
            }
        }
    }

    /** Runs on the observer's executor, one delivery at a time. */
    private final class Sender implements Observer.Listener {
        private final Call watch;
        private final boolean sendsDiff;
        private volatile DeliveryGate gate = new DeliveryGate(() -> {});
        private Differ differ = new Differ();

        /** The size of the result that {@link #differ} holds. The client drops its rows if a patch builds on 0 rows. */
        private int lastSize;

        /** The rows that the application still shows although a failure has reset {@link #differ}. */
        private int staleRows;

        Sender(Call watch) {
            this.watch = watch;
            this.sendsDiff = watch.flag("withDiff");
        }

        @Override
        public void changed(Execution result, Runnable next) {
            DeliveryGate present = new DeliveryGate(next);
            gate = present;
            try {
                List<ResultRow> rows = result.rest();
                warnings.log(watch.text("query"), result.warnings());
                Difference difference = differ.difference(rows);
                ResultPatch patch = ResultPatch.of(lastSize, rows, difference);
                Value.Struct last = Replies.stream(watch, patch.rows())
                        .with("base", Value.of(lastSize))
                        .with("runs", new Value.Array(patch.runs()));
                watch.emit(sendsDiff ? last.with("diff", Replies.of(withStaleRows(difference))) : last);
                staleRows = 0;
                lastSize = rows.size();
                present.onSent();
            } catch (RuntimeException | Error e) {
                failed(watch.text("query"), e);
                next.run();
            }
        }

        private Difference withStaleRows(Difference difference) {
            if (staleRows == 0) {
                return difference;
            }
            List<Integer> deletions = new ArrayList<>();
            for (int i = 0; i < staleRows; i++) {
                deletions.add(i);
            }
            return new Difference(difference.insertions(), deletions, List.of(), List.of());
        }

        @Override
        public void failed(String statement, Throwable failure) {
            staleRows += lastSize;
            differ = new Differ();
            lastSize = 0;
            watch.emit(Value.Struct.EMPTY.with("error", Calls.describe(failure)));
        }
    }
}
