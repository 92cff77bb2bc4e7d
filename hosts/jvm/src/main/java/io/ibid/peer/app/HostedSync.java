package io.ibid.peer.app;

import io.ibid.core.settings.Catalogue;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.HostedDatabase;
import io.ibid.peer.runtime.OpenDatabase;
import java.nio.file.Path;
import java.util.stream.IntStream;

/** Applies the host's reports about power and networks to the sync of one database. Thread-safe. */
public final class HostedSync implements HostedDatabase {
    private final OpenDatabase database;
    private final Transports transports;

    /** False if the application configures {@code power_profile}, and so manages it by itself. */
    private final boolean followsHost;

    private PowerState state = PowerState.FOREGROUND;

    public HostedSync(OpenDatabase database, Transports transports) {
        this.database = database;
        this.transports = transports;
        Value.Struct configured = database.options().parameters();
        this.followsHost = IntStream.range(0, configured.size())
                .mapToObj(configured::name)
                .noneMatch(Catalogue.POWER_PROFILE.name()::equalsIgnoreCase);
    }

    @Override
    public Path directory() {
        return database.directory();
    }

    @Override
    public boolean isSyncActive() {
        return database.sync().isActive();
    }

    @Override
    public boolean needsMulticast() {
        return isSyncActive() && transports.isMdnsEnabled();
    }

    @Override
    public synchronized void setPowerState(PowerState next) {
        if (followsHost && next != state) {
            transports.stretchRetryInterval(next.retryIntervalMs);
            database.sync().setBackground(next != PowerState.FOREGROUND);
        }
        if (next.retryIntervalMs < state.retryIntervalMs) {
            reconnect();
        }
        state = next;
    }

    @Override
    public void reconnect() {
        database.sync().reconnect();
    }
}
