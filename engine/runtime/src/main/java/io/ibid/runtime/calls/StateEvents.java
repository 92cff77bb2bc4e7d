package io.ibid.runtime.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.watch.Watched;
import java.util.function.Function;

/** Sends a watch the description of a state, and then each change of that description. Loop only. */
final class StateEvents {
    private final Call watch;
    private Value sent = Value.MISSING;

    StateEvents(Call watch) {
        this.watch = watch;
    }

    static <T> void send(Call watch, Watched<T> state, Function<T, Value> describe) {
        StateEvents events = new StateEvents(watch);
        watch.onCancel(state.watch(now -> events.offer(describe.apply(now)))::cancel);
    }

    void offer(Value description) {
        if (!description.equals(sent)) {
            sent = description;
            watch.emit(description);
        }
    }
}
