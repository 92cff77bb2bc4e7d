package io.ibid.runtime.sync;

import io.ibid.core.database.Database;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.sync.status.AddressStatus;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * What others are told about this device, and what it knows of them. Any thread; has no effect once the database is
 * closed.
 */
public final class Mesh {
    private final Database database;
    private final Executor loop;
    private volatile @Nullable PeerDescription description;

    public Mesh(Database database, Executor loop) {
        this.database = database;
        this.loop = loop;
    }

    /** Tells the peers that can be reached about this device, from now on. */
    public void introduce(PeerDescription self) {
        description = self;
        loop.execute(() -> database.presence().introduce(self));
    }

    /**
     * Tells servers about this device, or no longer. They are told by default once it is introduced.
     *
     * @param metadata the application's own part; a JSON object
     */
    public void tellServers(boolean enabled, String metadata) {
        loop.execute(() -> database.smallPeerInfo().configure(enabled, metadata));
    }

    /** What others are told about this device; null until it is introduced. */
    public @Nullable PeerDescription description() {
        return description;
    }

    /** The document of {@code GET /api/v5/mesh}, which is computed by this call. */
    public Value.Struct document(boolean isServer) {
        return MeshDocument.of(database, isServer, description);
    }

    /** The devices of {@link #document}. */
    public List<KnownDevice> devices() {
        return MeshDocument.devices(database);
    }

    /** Whether each configured address is reached; empty while sync is stopped. */
    public List<AddressStatus> configuredAddresses() {
        return database.sync().status().addresses();
    }

    /** Who can be reached now, over however many peers. */
    public PresenceGraph graph() {
        return database.presence().graph();
    }
}
