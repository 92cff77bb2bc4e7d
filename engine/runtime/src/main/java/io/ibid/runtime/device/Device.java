package io.ibid.runtime.device;

import io.ibid.core.auth.Attestation;
import io.ibid.core.database.Database;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.runtime.sync.Mesh;
import io.ibid.runtime.sync.PresenceJson;
import io.ibid.runtime.sync.SetterOrder;
import io.ibid.runtime.sync.SyncState;
import io.ibid.runtime.version.Release;
import io.ibid.runtime.watch.Watched;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What an application says about its device, and the mesh as the application sees it. An SDK calls {@link #open} before
 * anything else. A server or a command does not, and introduces itself through {@link Mesh}. Any thread, unless a
 * method says otherwise.
 */
public final class Device {
    /** The presence graph. The remote peers ascend by key. */
    public record Graph(PresenceJson.Peer local, List<PresenceJson.Peer> remote) {}

    /**
     * The application's part of the small peer info, which this device reports to servers.
     *
     * @param isLocalOnly whether the sync scope is {@code LocalPeerOnly}, with which nothing is reported
     * @param metadata a JSON object
     */
    public record Report(boolean isEnabled, boolean isLocalOnly, String metadata) {
        public Report withMetadata(String other) {
            return new Report(isEnabled, isLocalOnly, other);
        }
    }

    private final Machine machine;
    private final Supplier<SyncState> syncState;
    private final Database database;
    private final Mesh mesh;
    private final Timers timers;
    private final MetadataStore store;
    private final SetterOrder writes = new SetterOrder();
    private final Watched<Graph> watchedGraph;
    private final Watched<Report> watchedReport;

    // Changes hold this object's lock, so that the loop receives them in their order.
    private volatile String name = "";
    private volatile String peerMetadata = PeerDescription.NO_METADATA;
    private volatile Report report = new Report(true, false, PeerDescription.NO_METADATA);

    /** The name that other peers see; null until {@link #open}. */
    private @Nullable String announcedName;

    /** Fires when the first identity of a watched graph expires. Loop only. */
    private Timers.Timer expiry = () -> {};

    /** Call it before the loop runs. */
    public Device(
            Database database,
            Mesh mesh,
            Machine machine,
            Supplier<SyncState> syncState,
            MetadataStore store,
            Timers timers,
            Executor loop) {
        this.machine = machine;
        this.syncState = syncState;
        this.database = database;
        this.mesh = mesh;
        this.timers = timers;
        this.store = store;
        this.watchedGraph = new Watched<>(loop, this::graphUntilExpiry);
        this.watchedReport = new Watched<>(loop, this::report);
        database.presence().whenChanged(watchedGraph::mayHaveChanged);
    }

    /** Introduces the device by the machine's name, with the stored metadata. It blocks while it reads both. */
    public synchronized void open() {
        name = DeviceName.shortened(machine.name());
        announcedName = name;
        introduce();
        String stored = store.read();
        if (stored != null) {
            onMetadataStored(stored);
        }
    }

    // ---- name and peer metadata

    public String name() {
        return name;
    }

    /** Sets the name, cut to the length that other peers accept. They see it after {@link #announceName}. */
    public synchronized void setName(String next) {
        name = DeviceName.shortened(next);
        watchedGraph.mayHaveChanged();
    }

    /** Shows other peers the latest name. Sync calls it when it starts. It does nothing before {@link #open}. */
    public synchronized void announceName() {
        if (announcedName != null) {
            announcedName = name;
            introduce();
        }
    }

    /** Returns a JSON object. */
    public String peerMetadata() {
        return peerMetadata;
    }

    /** @throws IbidException as {@link AppMetadata#checked} does */
    public synchronized void setPeerMetadata(String json) {
        peerMetadata = AppMetadata.PEER.checked(json);
        introduce();
        watchedGraph.mayHaveChanged();
    }

    private void introduce() {
        if (announcedName != null) {
            mesh.introduce(described(announcedName));
        }
    }

    private PeerDescription described(String deviceName) {
        return new PeerDescription(deviceName, machine.os(), Release.VERSION, peerMetadata);
    }

    // ---- small peer info

    public Report report() {
        return report;
    }

    public Watched<Report> watchedReport() {
        return watchedReport;
    }

    public synchronized void setReportEnabled(boolean isEnabled) {
        setReport(new Report(isEnabled, report.isLocalOnly, report.metadata));
    }

    public synchronized void setReportLocalOnly(boolean isLocalOnly) {
        setReport(new Report(report.isEnabled, isLocalOnly, report.metadata));
    }

    /**
     * Stores the report's metadata, and then reports it. The calls take effect in their order. Loop only.
     *
     * @param done is called with null once the metadata is durable, or with the store's failure, or with the error of
     *     {@link AppMetadata#checked}
     */
    public void setReportMetadata(String json, Consumer<@Nullable Throwable> done) {
        timers.assertOnLoop();
        writes.add(written -> store(AppMetadata.SMALL_PEER_INFO.checked(json), written), done);
    }

    /** Runs an action once the earlier calls of {@link #setReportMetadata} have ended. Loop only. */
    public void whenStored(Runnable action) {
        timers.assertOnLoop();
        writes.whenIdle(action);
    }

    private void store(String json, Consumer<@Nullable Throwable> done) {
        store.write(json, failure -> {
            if (failure == null) {
                onMetadataStored(json);
                watchedReport.refresh();
            }
            done.accept(failure);
        });
    }

    private synchronized void onMetadataStored(String json) {
        setReport(report.withMetadata(json));
    }

    private void setReport(Report next) {
        report = next;
        mesh.tellServers(next.isEnabled && !next.isLocalOnly, next.metadata);
        watchedReport.mayHaveChanged();
    }

    // ---- the graph

    /** Returns the graph, in which this device has its latest name. */
    public Graph graph() {
        return graph(mesh.graph(), database.clock().wallMs());
    }

    public Watched<Graph> watchedGraph() {
        return watchedGraph;
    }

    private Graph graph(PresenceGraph peers, long nowMs) {
        PresenceJson.Peer local = new PresenceJson.Peer(
                database.presence().own().toString(),
                described(name),
                database.sync().access().login().grant().metadata(),
                peers.hasServer(),
                peers.connections());
        return new Graph(local, PresenceJson.others(peers, syncState.get().identityMetadata(), nowMs));
    }

    /** The expiry of a peer's login changes the graph, although no message arrives. */
    private Graph graphUntilExpiry() {
        PresenceGraph peers = mesh.graph();
        long nowMs = database.clock().wallMs();
        long firstMs = Long.MAX_VALUE;
        for (PresenceGraph.Member member : peers.others()) {
            Attestation identity = member.identityAt(nowMs);
            if (identity != null) {
                firstMs = Math.min(firstMs, identity.expiresAtMs());
            }
        }
        expiry.cancel();
        expiry = firstMs == Long.MAX_VALUE ? () -> {} : timers.after(firstMs - nowMs, watchedGraph::mayHaveChanged);
        return graph(peers, nowMs);
    }
}
