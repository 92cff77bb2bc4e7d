package io.ibid.web.tabs;

import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects a page whose thread hangs, as in a dialog, a debugger or an endless loop. A page cannot send heartbeats
 * instead, because browsers throttle the timers of hidden tabs. Intervals are counted and not timed, so that a long
 * task of the engine is not blamed on the page.
 */
final class PagePings {

    private static final int SILENT_INTERVALS_MAX = 5;

    private static final class Page {
        private final Call watch;
        private int silentIntervals;

        Page(Call watch) {
            this.watch = watch;
        }
    }

    private final Map<String, Page> pages = new HashMap<>();

    void watch(Call call) {
        pages.put(call.client(), new Page(call));
        call.onCancel(() -> pages.remove(call.client()));
    }

    /** Call it every {@link io.ibid.runtime.calls.Failover#PING_INTERVAL_MS}. At most one ping is unanswered. */
    void ping(String client) {
        Page page = pages.get(client);
        if (page != null && page.silentIntervals++ == 0) {
            page.watch.emit(Value.NULL);
        }
    }

    void onPong(Call call) {
        Page page = pages.get(call.client());
        if (page != null) {
            page.silentIntervals = 0;
        }
        call.reply(Value.NULL);
    }

    boolean hangs(String client) {
        Page page = pages.get(client);
        return page != null && page.silentIntervals > SILENT_INTERVALS_MAX;
    }
}
