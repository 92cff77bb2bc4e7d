package io.ibid.bridge.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.value.Json;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import io.ibid.peer.app.DiskItem;
import io.ibid.peer.app.SmallPeerInfo;
import io.ibid.peer.runtime.Device;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.Fields;
import io.ibid.runtime.device.AppMetadata;
import io.ibid.runtime.device.DeviceName;
import io.ibid.runtime.sync.PresenceJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The calls with which an application describes its device to others, and sees the mesh and the disk. */
final class DeviceCalls {
    private static final long GRAPH_POLL_MS = 500;
    private static final long DISK_POLL_MS = 1_000;

    /** The graph wraps the metadata of a peer in three further levels. */
    private static final int METADATA_DEPTH_MAX = Nesting.MAX - 3;

    private enum SyncScope {
        BIG_PEER_ONLY,
        LOCAL_PEER_ONLY
    }

    private final OpenDatabase database;
    private final Workers workers;
    private final SmallPeerInfo smallPeerInfo;

    // Only setters change these fields.
    private volatile String name = Device.name();
    private volatile String announcedName = name;
    private volatile String peerMetadata = PeerDescription.NO_METADATA;

    DeviceCalls(OpenDatabase database, Workers workers) {
        this.database = database;
        this.workers = workers;
        introduce();
        this.smallPeerInfo = new SmallPeerInfo(database);
    }

    void register(Calls calls) {
        calls.register("device.get", request -> workers.get(request, this::device));
        calls.register("device.set", this::rename);
        calls.register("device.setLicense", DeviceCalls::checkLicense);
        calls.register("presence.graph", request -> workers.get(request, this::graph));
        calls.register("presence.observe", watch -> workers.watch(watch, GRAPH_POLL_MS, this::graph));
        calls.register("presence.get", request -> workers.get(request, () -> describeMetadata(peerMetadata)));
        calls.register("presence.set", this::setPeerMetadata);
        calls.register("smallPeerInfo.get", request -> workers.get(request, this::smallPeerInfo));
        calls.register("smallPeerInfo.set", this::setSmallPeerInfo);
        calls.register("disk.usage", request -> workers.useFiles(request, this::diskUsage, request::reply));
        calls.register("disk.observe", watch -> workers.watch(watch, DISK_POLL_MS, this::diskUsage));
    }

    private Value device() {
        return Value.Struct.builder()
                .put("name", Value.of(name))
                .put("databaseID", Value.of(database.databaseId()))
                .put("directory", Value.of(database.directory().toString()))
                .put("peerKey", Value.of(database.peerKey()))
                .build();
    }

    private void rename(Call request) {
        String next = DeviceName.shortened(request.text("name"));
        workers.set(request, () -> name = next);
    }

    /** Announces the latest name to other peers when sync starts. Runs as a setter. */
    void announceName() {
        announcedName = name;
        introduce();
    }

    private void introduce() {
        database.mesh().introduce(Device.described(announcedName, peerMetadata));
    }

    private static void checkLicense(Call request) {
        if (request.text("token").isBlank()) {
            throw new IbidException(ErrorCode.LICENSE_INVALID, "The license token is blank");
        }
        request.reply(Value.NULL);
    }

    private Value graph() {
        PresenceGraph mesh = database.mesh().graph();
        PresenceJson.Peer self = new PresenceJson.Peer(
                database.peerKey(),
                Device.described(name, peerMetadata),
                database.sync().ownIdentityMetadata(),
                mesh.hasServer(),
                mesh.connections());
        List<PresenceJson.Peer> others =
                PresenceJson.others(mesh, database.sync().identityMetadata(), System.currentTimeMillis());
        return Json.parse(PresenceJson.graph(
                withoutDeepMetadata(self),
                others.stream().map(DeviceCalls::withoutDeepMetadata).toList()));
    }

    /** One peer whose metadata does not fit into the graph must not hide the others. */
    private static PresenceJson.Peer withoutDeepMetadata(PresenceJson.Peer peer) {
        PeerDescription shown = peer.description();
        if (shown != null && isTooDeep(PresenceJson.metadata(shown.metadata()))) {
            shown = new PeerDescription(shown.deviceName(), shown.os(), shown.release(), PeerDescription.NO_METADATA);
        }
        Value.Struct identity = isTooDeep(peer.identityMetadata()) ? Value.Struct.EMPTY : peer.identityMetadata();
        return new PresenceJson.Peer(peer.key(), shown, identity, peer.hasServer(), peer.connections());
    }

    private static boolean isTooDeep(Value metadata) {
        return Nesting.depth(metadata) > METADATA_DEPTH_MAX;
    }

    private void setPeerMetadata(Call request) {
        String json = metadataIn(request, AppMetadata.PEER);
        if (json == null) {
            throw Fields.invalid("metadata", "an object");
        }
        workers.set(request, () -> {
            peerMetadata = json;
            introduce();
        });
    }

    /** Returns the metadata of a request as compact JSON, or null if it has none. */
    private static @Nullable String metadataIn(Call request, AppMetadata kind) {
        String json;
        if (request.has("metadataJson")) {
            json = Json.write(kind.parse(request.text("metadataJson")));
        } else if (request.has("metadata")) {
            Value metadata = request.arguments().get("metadata");
            json = Json.write(metadata);
            if (!kind.parse(json).equals(metadata)) {
                throw kind.invalid("cannot be converted to JSON: it has bytes, or a number that is not finite");
            }
        } else {
            return null;
        }
        kind.checkSize(json);
        if (isTooDeep(Json.parse(json))) {
            throw kind.invalid("is nested more than " + METADATA_DEPTH_MAX + " levels deep");
        }
        return json;
    }

    private static Value.Struct describeMetadata(String json) {
        return Value.Struct.EMPTY.with("metadata", Json.parse(json)).with("metadataJson", Value.of(json));
    }

    private Value smallPeerInfo() {
        SyncScope scope = smallPeerInfo.isLocalOnly() ? SyncScope.LOCAL_PEER_ONLY : SyncScope.BIG_PEER_ONLY;
        return describeMetadata(smallPeerInfo.metadata())
                .with("isEnabled", Value.of(smallPeerInfo.isEnabled()))
                .with("syncScope", Value.of(Arguments.nameOf(scope)));
    }

    private void setSmallPeerInfo(Call request) {
        boolean isEnabled = request.flag("isEnabled");
        SyncScope scope = request.has("syncScope") ? Arguments.choice(request, "syncScope", SyncScope.values()) : null;
        String json = metadataIn(request, AppMetadata.SMALL_PEER_INFO);
        workers.set(request, () -> {
            // A request that turns the report off must not send its metadata first.
            if (request.has("isEnabled")) {
                smallPeerInfo.setEnabled(isEnabled);
            }
            if (scope != null) {
                smallPeerInfo.setLocalOnly(scope == SyncScope.LOCAL_PEER_ONLY);
            }
            if (json != null) {
                smallPeerInfo.setMetadata(json);
            }
        });
    }

    private Value diskUsage() {
        return describe(DiskItem.scan(database.directory()));
    }

    private static Value describe(DiskItem item) {
        String type = switch (item.type()) {
            case DIRECTORY -> "Directory";
            case FILE -> "File";
            case SYMLINK -> "SymLink";
        };
        List<DiskItem> children = item.children();
        return Value.Struct.builder()
                .put("type", Value.of(type))
                .put("path", Value.of(item.path()))
                .put("sizeInBytes", Value.of(item.bytes()))
                .put(
                        "children",
                        children == null
                                ? Value.NULL
                                : new Value.Array(children.stream()
                                        .map(DeviceCalls::describe)
                                        .toList()))
                .build();
    }
}
