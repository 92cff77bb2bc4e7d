package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.value.Json;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.device.AppMetadata;
import io.ibid.runtime.device.Device;
import io.ibid.runtime.sync.PresenceJson;
import io.ibid.runtime.sync.SetterOrder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The calls with which an application describes its {@link Device} to others, and sees the mesh. Loop only. */
public final class DeviceCalls {
    private static final String BIG_PEER_ONLY = "BigPeerOnly";
    private static final String LOCAL_PEER_ONLY = "LocalPeerOnly";

    /** The levels in which the graph wraps the metadata of a peer: the graph, the array of peers, and the peer. */
    private static final int GRAPH_LEVELS = 3;

    private final Engine engine;
    private final Device device;
    private final SetterOrder order;
    private final String directory;

    /**
     * The host must {@link Device#open open} the device before the first call.
     *
     * @param directory the place of the database, as {@code device.get} reports it
     */
    public DeviceCalls(Engine engine, SetterOrder order, String directory) {
        this.engine = engine;
        this.device = engine.device();
        this.order = order;
        this.directory = directory;
    }

    public void register(Calls calls) {
        calls.register("device.get", request -> request.replyInTurn(order, this::describeDevice));
        calls.register("device.set", this::rename);
        calls.register("device.setLicense", DeviceCalls::checkLicense);
        calls.register("presence.graph", this::getGraph);
        calls.register("presence.observe", watch -> watch.follow(device.watchedGraph(), graphFormat(watch)));
        calls.register(
                "presence.get", request -> request.replyInTurn(order, () -> describeMetadata(device.peerMetadata())));
        calls.register("presence.set", this::setPeerMetadata);
        calls.register("smallPeerInfo.get", this::getReport);
        calls.register("smallPeerInfo.observe", watch -> watch.follow(device.watchedReport(), DeviceCalls::describe));
        calls.register("smallPeerInfo.set", this::setReport);
    }

    private Value describeDevice() {
        return Value.Struct.builder()
                .put("name", Value.of(device.name()))
                .put("databaseID", Value.of(engine.database().databaseId()))
                .put("directory", Value.of(directory))
                .put("peerKey", Value.of(engine.database().presence().own().toString()))
                .build();
    }

    private void rename(Call request) {
        String name = request.text("name");
        boolean isImmediate = request.flag("isImmediate");
        changeGraph(request, () -> {
            device.setName(name);
            if (isImmediate) {
                device.announceName();
            }
        });
    }

    private static void checkLicense(Call request) {
        if (request.text("token").isBlank()) {
            throw new IbidException(ErrorCode.LICENSE_INVALID, "The license token is blank");
        }
        request.reply(Value.NULL);
    }

    private void setPeerMetadata(Call request) {
        String json = metadataIn(request, AppMetadata.PEER);
        if (json == null) {
            throw Fields.invalid("metadata", "an object");
        }
        changeGraph(request, () -> device.setPeerMetadata(json));
    }

    /** The watches have a change before its reply, so that an SDK can answer its getters from their events. */
    private void changeGraph(Call request, Runnable change) {
        request.replyInTurn(order, () -> {
            change.run();
            device.watchedGraph().refresh();
            return Value.NULL;
        });
    }

    private void getGraph(Call request) {
        Function<Device.Graph, Value> format = graphFormat(request);
        request.replyInTurn(order, () -> {
            device.watchedGraph().refresh();
            return format.apply(device.graph());
        });
    }

    private static Function<Device.Graph, Value> graphFormat(Call call) {
        if (call.flag("isJson")) {
            return graph -> Value.of(PresenceJson.graph(graph.local(), graph.remote()));
        }
        return graph -> Json.parse(PresenceJson.graph(
                withoutDeepMetadata(graph.local()),
                graph.remote().stream().map(DeviceCalls::withoutDeepMetadata).toList()));
    }

    /** One peer whose metadata does not fit into the graph must not hide the others. */
    private static PresenceJson.Peer withoutDeepMetadata(PresenceJson.Peer peer) {
        PeerDescription shown = peer.description();
        if (shown != null) {
            String metadata = Json.write(Nesting.fittedInto(GRAPH_LEVELS, PresenceJson.metadata(shown.metadata())));
            shown = new PeerDescription(shown.deviceName(), shown.os(), shown.release(), metadata);
        }
        Value.Struct identity = Nesting.fittedInto(GRAPH_LEVELS, peer.identityMetadata());
        return new PresenceJson.Peer(peer.key(), shown, identity, peer.hasServer(), peer.connections());
    }

    /** Returns the checked metadata of a request, or null if it has none. A rejected request thus changes nothing. */
    private static @Nullable String metadataIn(Call request, AppMetadata kind) {
        if (request.has("metadataJson")) {
            return kind.checked(request.text("metadataJson"));
        }
        if (!request.has("metadata")) {
            return null;
        }
        Value metadata = request.arguments().get("metadata");
        String json = Json.write(metadata);
        if (!kind.parse(json).equals(metadata)) {
            throw kind.invalid("cannot be converted to JSON: it has bytes, or a number that is not finite");
        }
        return kind.checked(json);
    }

    private static Value.Struct describeMetadata(String json) {
        return Value.Struct.EMPTY
                .with("metadata", Nesting.fittedInto(1, PresenceJson.metadata(json)))
                .with("metadataJson", Value.of(json));
    }

    private static Value describe(Device.Report report) {
        return describeMetadata(report.metadata())
                .with("isEnabled", Value.of(report.isEnabled()))
                .with("syncScope", Value.of(report.isLocalOnly() ? LOCAL_PEER_ONLY : BIG_PEER_ONLY));
    }

    /** Later setters do not wait for the disk, so the switches are read before the metadata of earlier ones is stored. */
    private void getReport(Call request) {
        request.beginInTurn(order, () -> {
            Device.Report switches = device.report();
            device.whenStored(() ->
                    request.reply(describe(switches.withMetadata(device.report().metadata()))));
        });
    }

    private void setReport(Call request) {
        boolean isEnabled = request.flag("isEnabled");
        String scope = request.has("syncScope")
                ? request.choice("syncScope", new String[] {BIG_PEER_ONLY, LOCAL_PEER_ONLY}, name -> name)
                : null;
        String json = metadataIn(request, AppMetadata.SMALL_PEER_INFO);
        request.beginInTurn(order, () -> {
            // A request that turns the report off must not send its metadata first.
            if (request.has("isEnabled")) {
                device.setReportEnabled(isEnabled);
            }
            if (scope != null) {
                device.setReportLocalOnly(scope.equals(LOCAL_PEER_ONLY));
            }
            device.watchedReport().refresh();
            if (json == null) {
                device.whenStored(() -> request.reply(Value.NULL));
            } else {
                device.setReportMetadata(json, request::end);
            }
        });
    }
}
