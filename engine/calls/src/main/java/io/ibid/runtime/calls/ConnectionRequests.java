package io.ibid.runtime.calls;

import static io.ibid.core.threshold.TransportThreshold.CONNECTION_APPROVAL_MS;

import io.ibid.core.env.Env;
import io.ibid.core.env.PeerKey;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.EngineHost;
import io.ibid.runtime.sync.ConnectionGate;
import io.ibid.runtime.sync.PresenceJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Lets the connection request handler of a client approve each connection. If several clients have one, the newest
 * handler decides.
 */
final class ConnectionRequests {
    private final Env env;
    private final EngineHost host;
    private final ConnectionGate gate;
    private final List<Call> handlers = new ArrayList<>();
    /**
     * The requests that await a decision. Their ids are random, because a tab may send its decision again to a later
     * engine.
     */
    private final Map<Long, Consumer<Boolean>> undecided = new LinkedHashMap<>();

    ConnectionRequests(Engine engine) {
        this.env = engine.env();
        this.host = engine.host();
        this.gate = engine.gate();
    }

    void register(Calls calls) {
        calls.register("presence.connectionRequests", this::addHandler);
        calls.register("presence.decide", this::decide);
    }

    private void addHandler(Call watch) {
        handlers.add(watch);
        gate.ask(this::ask);
        watch.onCancel(() -> {
            handlers.remove(watch);
            if (handlers.isEmpty()) {
                gate.ask(null);
            }
        });
    }

    private void ask(String peerKey, String transport, String metadata, Consumer<Boolean> decision) {
        if (handlers.isEmpty()) { // the last handler was removed between the dial and the HELLO
            decision.accept(true);
            return;
        }
        long id = env.randomness().below(Integer.MAX_VALUE);
        undecided.put(id, decision);
        env.timers().after(CONNECTION_APPROVAL_MS.value(), () -> undecided.remove(id));
        Value request = Value.Struct.builder()
                .put("id", Value.of(id))
                .put("peerKey", Value.of(peerKey))
                .put("connectionType", Value.of(PresenceJson.connectionType(transport)))
                .put(
                        "identityMetadata",
                        Value.of(Json.write(host.syncState().identityMetadata().apply(PeerKey.parse(peerKey)))))
                .put("metadata", Value.of(Json.write(PresenceJson.metadata(metadata))))
                .build();
        handlers.getLast().emit(request);
    }

    private void decide(Call request) {
        boolean isAllowed = request.flag("isAllowed");
        Consumer<Boolean> decision = undecided.remove(request.integer("id"));
        if (decision != null) {
            decision.accept(isAllowed);
        }
        request.reply(Value.NULL);
    }
}
