package io.ibid.web.calls;

import io.ibid.core.database.Database;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.EngineHost;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.device.AppMetadata;
import io.ibid.runtime.device.DeviceName;
import io.ibid.runtime.device.Machine;
import io.ibid.runtime.sync.PresenceJson;
import io.ibid.runtime.version.Release;

/**
 * Introduces this device to the mesh, and mirrors the presence graph. The name and the metadata are the last ones that
 * any client has set.
 */
final class PresenceCalls {
    private final Database database;
    private final EngineHost host;
    private final String os;
    private final Mirror graph = new Mirror(this::graph);
    private String name;
    private String metadata = PeerDescription.NO_METADATA;

    PresenceCalls(Engine engine) {
        this.database = engine.database();
        this.host = engine.host();
        Machine machine = host.machine();
        this.os = machine.os();
        this.name = DeviceName.shortened(machine.name());
    }

    void register(Calls calls) {
        calls.register("presence.observe", graph::observe);
        calls.register("presence.refresh", request -> {
            graph.refresh();
            request.reply(Value.NULL);
        });
        calls.register("presence.name", watch -> {
            name = DeviceName.shortened(watch.text("value"));
            introduce();
        });
        calls.register(
                "presence.checkMetadata",
                request -> request.reply(Value.of(MetadataArgument.of(request, AppMetadata.PEER))));
        calls.register("presence.metadata", watch -> {
            metadata = MetadataArgument.of(watch, AppMetadata.PEER);
            introduce();
        });
        database.presence().whenChanged(graph::refresh);
        introduce();
    }

    private void introduce() {
        database.presence().introduce(description());
    }

    private PeerDescription description() {
        return new PeerDescription(name, os, Release.VERSION, metadata);
    }

    private Value graph() {
        PresenceGraph mesh = database.presence().graph();
        PresenceJson.Peer self = new PresenceJson.Peer(
                database.presence().own().toString(),
                description(),
                database.sync().access().login().grant().metadata(),
                mesh.hasServer(),
                mesh.connections());
        return Value.of(PresenceJson.graph(
                self,
                PresenceJson.others(
                        mesh,
                        host.syncState().identityMetadata(),
                        database.clock().wallMs())));
    }
}
