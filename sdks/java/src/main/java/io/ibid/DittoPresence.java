package io.ibid;

import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.Stages;
import io.ibid.peer.sdk.Watches;
import io.ibid.runtime.device.AppMetadata;
import io.ibid.runtime.device.Device;
import io.ibid.serialization.DittoJsonSerializable;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Shows which peers are connected to each other, and shares this peer's metadata with them. Thread-safe. */
public final class DittoPresence {
    private final OpenDatabase database;
    private final Device device;
    private final Watches watches;
    private final Stages stages;
    private volatile @Nullable ConnectionRequestHandler handler;

    DittoPresence(OpenDatabase database, Watches watches, Stages stages) {
        this.database = database;
        this.device = database.engine().device();
        this.watches = watches;
        this.stages = stages;
    }

    /** Receives changes of the presence graph. */
    @FunctionalInterface
    public interface PresenceGraphChangedListener {
        void onGraphChanged(DittoPresenceGraph graph) throws Exception;
    }

    /** Decides whether a connection may be made. */
    @FunctionalInterface
    public interface ConnectionRequestHandler {

        /**
         * Called on an SDK thread for each new connection, incoming or outgoing.
         *
         * @return the decision. Null, an exception or a delay of more than 10 s denies the connection. A denied peer
         *     retries after about a second
         */
        DittoConnectionRequestAuthorization onConnectionRequest(DittoConnectionRequest request) throws Exception;
    }

    /** Returns the current graph. */
    public DittoPresenceGraph getGraph() {
        Closed.require(database);
        return DittoPresenceGraph.of(device.graph());
    }

    /**
     * Calls the listener with the graph soon after registration, and again whenever the graph changes. Calls are made one at a time, on an SDK thread.
     *
     * @return the observer, which stays active until it is closed, even if the application keeps no reference to it
     */
    public DittoPresenceObserver observe(PresenceGraphChangedListener listener) {
        Objects.requireNonNull(listener, "listener");
        Closed.require(database);
        return watches.watch(device.watchedGraph()::watch, DittoPresenceGraph::of, listener::onGraphChanged)::cancel;
    }

    /**
     * Publishes the graph as a reactive stream. A subscriber receives the latest graph when it has requested one and
     * the graph has changed.
     */
    public Flow.Publisher<DittoPresenceGraph> observe() {
        return watches.publisher(device.watchedGraph()::watch, DittoPresenceGraph::of);
    }

    /**
     * Shares metadata with all peers of the mesh, within about a second. It is kept in memory only, so set it after
     * each start.
     *
     * @param object at most 4,096 bytes of JSON, which every peer in the mesh can read
     * @throws DittoException.PresenceException {@code presence/metadata-too-large} beyond 4,096 bytes of JSON
     */
    public void setPeerMetadata(DittoJsonSerializable.ObjectValue object) throws DittoException {
        setPeerMetadataJsonString(Objects.requireNonNull(object, "metadata").toJsonString());
    }

    /**
     * Like {@link #setPeerMetadata(DittoJsonSerializable.ObjectValue)}, for a map of strings, numbers, booleans, lists
     * and maps.
     */
    public void setPeerMetadata(Map<String, ?> object) throws DittoException {
        setPeerMetadata(Metadata.convert(object, AppMetadata.PEER));
    }

    /**
     * Like {@link #setPeerMetadata(DittoJsonSerializable.ObjectValue)}, for a JSON string.
     *
     * @throws DittoException.PresenceException also {@code presence/metadata-invalid} if the string is not a JSON
     *     object
     */
    public void setPeerMetadataJsonString(String json) throws DittoException {
        Objects.requireNonNull(json, "json");
        Closed.requireDeclared(database);
        try {
            device.setPeerMetadata(json);
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /** Returns this peer's metadata; empty by default. */
    public DittoJsonSerializable.ObjectValue getPeerMetadata() {
        return Metadata.received(device.peerMetadata());
    }

    /** Returns {@link #getPeerMetadata} as JSON. */
    public String getPeerMetadataJsonString() {
        return device.peerMetadata();
    }

    /** Sets the handler that approves future connections, both incoming and outgoing. Null, the default, allows all. */
    public void setConnectionRequestHandler(@Nullable ConnectionRequestHandler handler) {
        Closed.require(database);
        this.handler = handler;
        database.sync()
                .askBeforeConnecting(
                        handler == null
                                ? null
                                : (key, transport, metadataJson, answer) -> {
                                    DittoConnectionRequest request = new DittoConnectionRequest(
                                            key,
                                            DittoConnectionType.of(transport),
                                            metadataJson,
                                            database.sync().identityMetadata(PeerKey.parse(key)));
                                    stages.callback(() -> answer(handler, request, answer));
                                });
    }

    private static void answer(
            ConnectionRequestHandler handler, DittoConnectionRequest request, Consumer<Boolean> answer) {
        boolean allowed = false;
        try {
            allowed = handler.onConnectionRequest(request) == DittoConnectionRequestAuthorization.ALLOW;
        } catch (Throwable e) { // the application's code: no answer is a denial
            SdkLog.LOG.error("The connection request handler failed for {}", request.getPeerKey(), e);
        }
        answer.accept(allowed);
    }

    /** Returns the connection request handler, or null if all connections are allowed. */
    public @Nullable ConnectionRequestHandler getConnectionRequestHandler() {
        return handler;
    }
}
