package io.ibid.peer.app;

import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.HostedDatabase;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.sync.PowerState;
import io.ibid.runtime.sync.SetterOrder;
import io.ibid.runtime.sync.SyncLifecycle;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Shows the sync of a database to the {@link Host}, whether the Java API or the calls control it. Thread-safe. */
public final class HostedLifecycle implements HostedDatabase {
    private final OpenDatabase database;
    private final SyncLifecycle lifecycle;
    private final Consumer<SetterOrder.Setter> changes;

    /** @param changes starts a change of the host on the loop, unless sync is closed */
    public HostedLifecycle(OpenDatabase database, SyncLifecycle lifecycle, Consumer<SetterOrder.Setter> changes) {
        this.database = database;
        this.lifecycle = lifecycle;
        this.changes = changes;
    }

    /** Tells the host of the database, and from then on of each start, stop and new configuration of its sync. */
    public void onOpened() {
        Host.current().onOpened(this);
        database.loop()
                .execute(() -> lifecycle
                        .status()
                        .watchView(
                                status -> List.of(status.isActive(), lifecycle.config()),
                                changed -> Host.current().onSyncChanged(this)));
    }

    public void onClosed() {
        Host.current().onClosed(this);
    }

    @Override
    public Path directory() {
        return database.directory();
    }

    @Override
    public boolean isSyncActive() {
        return lifecycle.isActive();
    }

    @Override
    public boolean needsMulticast() {
        return isSyncActive() && lifecycle.config().peerToPeer().discoversByMdns();
    }

    @Override
    public void setPowerState(PowerState state) {
        changes.accept(done -> lifecycle.setPowerState(state, done));
    }

    @Override
    public void reconnect() {
        changes.accept(lifecycle::reconnect);
    }
}
