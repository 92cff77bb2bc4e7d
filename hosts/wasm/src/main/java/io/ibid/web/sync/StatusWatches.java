package io.ibid.web.sync;

import io.ibid.core.env.Timers.Timer;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.status.AddressStatus;
import io.ibid.core.value.Value;
import io.ibid.runtime.sync.Acknowledgements;
import io.ibid.web.engine.Call;
import io.ibid.web.engine.Calls;
import io.ibid.web.engine.Loop;
import java.util.function.Supplier;

/** The watches that poll the core's status of sync: the state of the connections, and the arrival of a commit. */
final class StatusWatches {
    private static final long CONNECTION_POLL_MS = 200;
    private static final long ARRIVAL_POLL_MS = 50;

    private final Loop loop;
    private final SyncEngine sync;
    private final Acknowledgements acknowledgements;

    StatusWatches(Loop loop, SyncEngine sync) {
        this.loop = loop;
        this.sync = sync;
        this.acknowledgements = new Acknowledgements(sync.status());
    }

    void register(Calls calls) {
        calls.register("sync.connection", call -> new Poll(call, CONNECTION_POLL_MS, this::connection).start());
        calls.register("sync.arrival", call -> {
            long commit = call.integer("commit");
            String peerKey = call.arguments().get("peerKey") instanceof Value.Text(String key) ? key : null;
            new Poll(call, ARRIVAL_POLL_MS, () -> Value.of(acknowledgements.has(commit, peerKey))).start();
        });
    }

    /** True if any server is connected; otherwise the reason of a failure, or false if there has been none. */
    private Value connection() {
        Value result = Value.of(false);
        for (AddressStatus status : sync.status().addresses()) {
            if (status.isConnected()) {
                return Value.of(true);
            }
            if (status.failure() != null && !(result instanceof Value.Text)) {
                result = Value.of("cannot connect to " + status.address() + ": "
                        + status.failure().text());
            }
        }
        return result;
    }

    /** Emits the first value and each change. */
    private final class Poll {
        private final Call call;
        private final long intervalMs;
        private final Supplier<Value> source;
        private Value last = Value.MISSING;
        private Timer timer = () -> {};

        Poll(Call call, long intervalMs, Supplier<Value> source) {
            this.call = call;
            this.intervalMs = intervalMs;
            this.source = source;
        }

        void start() {
            look();
            call.onCancel(() -> timer.cancel());
        }

        private void look() {
            Value now = source.get();
            if (!now.equals(last)) {
                last = now;
                call.emit(now);
            }
            timer = loop.after(intervalMs, this::look);
        }
    }
}
