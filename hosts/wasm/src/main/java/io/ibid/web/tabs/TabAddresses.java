package io.ibid.web.tabs;

import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.SyncCalls;
import io.ibid.runtime.calls.TransportFields;
import io.ibid.runtime.sync.Addresses;
import io.ibid.runtime.sync.SetterOrder;
import io.ibid.runtime.sync.SyncLifecycle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Combines the transport configurations of the pages. Their valid URLs add up, and the last configuration decides all
 * else. An invalid URL is the problem of its page alone, and fails no start. Loop only.
 */
public final class TabAddresses {
    private final SyncLifecycle lifecycle;
    private final SyncCalls sync;
    private final Map<String, List<String>> urlsByClient = new LinkedHashMap<>();
    private final Map<String, String> problemByClient = new HashMap<>();

    /** All fields of the last configuration. */
    private Value.Struct last = Value.Struct.EMPTY;

    public TabAddresses(SyncLifecycle lifecycle, SyncCalls sync) {
        this.lifecycle = lifecycle;
        this.sync = sync;
    }

    /** The engine's calls must be registered already. */
    public void register(Calls calls) {
        calls.intercept("transports.set", (request, alone) -> configure(request));
        calls.intercept(
                "sync.observe",
                (watch, alone) -> watch.follow(lifecycle.status(), all -> describe(all, watch.client())));
        calls.onDisconnect(this::onDisconnect);
    }

    private void configure(Call request) {
        TransportFields given = TransportFields.of(request.arguments());
        last = given.fields();
        problemByClient.remove(request.client());
        List<String> urls =
                Addresses.ofServers(null, given.config().connect().websocketUrls(), valid -> {}, invalid -> {
                    SyncLifecycle.warnOfUnusable(invalid);
                    problemByClient.put(request.client(), String.valueOf(invalid.getMessage()));
                });
        urlsByClient.put(request.client(), urls);
        sync.configure(combined(), request::end);
    }

    private Value describe(SyncLifecycle.Status all, String client) {
        String own = problemByClient.get(client);
        return SyncCalls.describe(own == null ? all : new SyncLifecycle.Status(all.isActive(), own));
    }

    private void onDisconnect(String client) {
        problemByClient.remove(client);
        List<String> urls = urlsByClient.remove(client);
        if (urls != null && !urls.isEmpty()) {
            sync.configure(combined(), SetterOrder.logFailure("Dropping the URLs of a closed tab"));
        }
    }

    private Value.Struct combined() {
        List<Value> urls = new ArrayList<>();
        urlsByClient.values().forEach(ofClient -> ofClient.forEach(url -> urls.add(Value.of(url))));
        Value.Struct connect = (Value.Struct) last.get("connect");
        return last.with("connect", connect.with("websocketUrls", new Value.Array(urls)));
    }
}
