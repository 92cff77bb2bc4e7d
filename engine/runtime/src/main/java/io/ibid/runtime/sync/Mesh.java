package io.ibid.runtime.sync;

import io.ibid.core.database.Database;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Announces this device to the mesh, and reports the other peers. Any thread may call it. It has no effect once the
 * database is closed.
 */
public final class Mesh {
    private final Database database;
    private final Executor loop;
    private volatile @Nullable PeerDescription description;

    public Mesh(Database database, Executor loop) {
        this.database = database;
        this.loop = loop;
    }

    /** Sets the description that other peers receive. */
    public void introduce(PeerDescription self) {
        description = self;
        loop.execute(() -> database.presence().introduce(self));
    }

    /**
     * Turns this device's reports to servers on or off. They are on by default once the device is introduced.
     *
     * @param metadata the application's part of the report, a JSON object
     */
    public void tellServers(boolean enabled, String metadata) {
        loop.execute(() -> database.smallPeerInfo().configure(enabled, metadata));
    }

    /** Returns the description that other peers receive, or null until the device is introduced. */
    public @Nullable PeerDescription description() {
        return description;
    }

    /** Computes the response of {@code GET /api/v5/mesh}. */
    public Value.Struct document(boolean isServer) {
        return MeshDocument.of(database, isServer, description);
    }

    /** Returns the devices of {@link #document}. */
    public List<KnownDevice> devices() {
        return MeshDocument.devices(database);
    }

    /** Returns the peers that can be reached now, directly or through others. */
    public PresenceGraph graph() {
        return database.presence().graph();
    }
}
