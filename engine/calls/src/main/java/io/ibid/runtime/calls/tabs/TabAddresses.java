package io.ibid.runtime.calls.tabs;

import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.SyncCalls;
import io.ibid.runtime.calls.TransportFields;
import io.ibid.runtime.sync.Addresses;
import io.ibid.runtime.sync.SetterOrder;
import io.ibid.runtime.sync.SyncLifecycle;
import io.ibid.runtime.sync.TransportConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Combines the transport configurations of the pages. Their valid addresses add up, and the last configuration decides all
 * else. An invalid URL is the problem of its page alone, and fails no start. Loop only.
 */
public final class TabAddresses {
    private record Dialled(List<String> tcpServers, List<String> urls) {}

    private final SyncLifecycle lifecycle;
    private final SyncCalls sync;
    private final Map<String, Dialled> dialledByClient = new LinkedHashMap<>();
    private final Map<String, String> problemByClient = new LinkedHashMap<>();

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
        TransportConfig.Connect connect = given.config().connect();
        List<String> urls = Addresses.ofServers(null, connect.websocketUrls(), valid -> {}, invalid -> {
            SyncLifecycle.warnOfUnusable(invalid);
            problemByClient.put(request.client(), String.valueOf(invalid.getMessage()));
        });
        dialledByClient.put(request.client(), new Dialled(connect.tcpServers(), urls));
        sync.configure(combined(), request::end);
    }

    private Value describe(SyncLifecycle.Status all, String client) {
        String own = problemByClient.get(client);
        return SyncCalls.describe(own == null ? all : new SyncLifecycle.Status(all.isActive(), own));
    }

    private void onDisconnect(String client) {
        problemByClient.remove(client);
        Dialled left = dialledByClient.remove(client);
        if (left != null && !(left.tcpServers.isEmpty() && left.urls.isEmpty())) {
            sync.configure(combined(), SetterOrder.logFailure("Dropping the addresses of a closed tab"));
        }
    }

    private Value.Struct combined() {
        Value.Struct connect = (Value.Struct) last.get("connect");
        return last.with(
                "connect",
                connect.with("tcpServers", all(Dialled::tcpServers)).with("websocketUrls", all(Dialled::urls)));
    }

    private Value all(Function<Dialled, List<String>> kind) {
        List<Value> addresses = new ArrayList<>();
        dialledByClient.values().forEach(dialled -> kind.apply(dialled).forEach(each -> addresses.add(Value.of(each))));
        return new Value.Array(addresses);
    }
}
