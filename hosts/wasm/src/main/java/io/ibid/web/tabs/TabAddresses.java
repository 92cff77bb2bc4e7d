package io.ibid.web.tabs;

import io.ibid.core.env.Logs;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.SyncCalls;
import io.ibid.runtime.calls.TransportFields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Combines the transport configurations of the pages. Their URLs add up, and the last configuration decides all else.
 * Loop only.
 */
public final class TabAddresses {
    private static final Logger LOG = Logs.of(TabAddresses.class);

    private final SyncCalls sync;
    private final Map<String, List<String>> urlsByClient = new LinkedHashMap<>();

    /** All fields of the last configuration. */
    private Value.Struct last = Value.Struct.EMPTY;

    public TabAddresses(SyncCalls sync) {
        this.sync = sync;
    }

    /** The engine's calls must be registered already. */
    public void register(Calls calls) {
        calls.intercept("transports.set", (request, alone) -> configure(request));
        calls.onDisconnect(this::onDisconnect);
    }

    private void configure(Call request) {
        TransportFields given = TransportFields.of(request.arguments());
        last = given.fields();
        urlsByClient.put(request.client(), given.config().connect().websocketUrls());
        sync.configure(combined(), request::end);
    }

    private void onDisconnect(String client) {
        List<String> urls = urlsByClient.remove(client);
        if (urls != null && !urls.isEmpty()) {
            sync.configure(combined(), failure -> {
                if (failure != null) {
                    LOG.error("Dropping the URLs of a closed tab failed", failure);
                }
            });
        }
    }

    private Value.Struct combined() {
        List<Value> urls = new ArrayList<>();
        urlsByClient.values().forEach(ofClient -> ofClient.forEach(url -> urls.add(Value.of(url))));
        Value.Struct connect = (Value.Struct) last.get("connect");
        return last.with("connect", connect.with("websocketUrls", new Value.Array(urls)));
    }
}
