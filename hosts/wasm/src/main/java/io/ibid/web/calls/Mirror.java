package io.ibid.web.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/** A value of which clients keep a copy, because their getters are synchronous. */
final class Mirror {
    private final Supplier<Value> source;
    private final Set<Call> watches = new LinkedHashSet<>();
    private Value sent = Value.MISSING;

    Mirror(Supplier<Value> source) {
        this.source = source;
    }

    void observe(Call watch) {
        refresh();
        watches.add(watch);
        watch.onCancel(() -> watches.remove(watch));
        watch.emit(sent);
    }

    /** Sends the value if it has changed. */
    void refresh() {
        Value now = source.get();
        if (!now.equals(sent)) {
            sent = now;
            watches.forEach(watch -> watch.emit(now));
        }
    }
}
