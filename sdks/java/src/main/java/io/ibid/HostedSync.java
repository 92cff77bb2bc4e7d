package io.ibid;

import io.ibid.core.settings.Catalogue;
import io.ibid.peer.platform.HostedDatabase;
import io.ibid.peer.runtime.OpenDatabase;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Applies the host's reports about power and networks to the sync of one instance. Thread-safe. */
final class HostedSync implements HostedDatabase {
    private final OpenDatabase database;
    private final Transports transports;
    private final @Nullable DittoAuthenticator auth;

    /** False if the application configures {@code power_profile}, and so manages it by itself. */
    private final boolean followsHost;

    private PowerState state = PowerState.FOREGROUND;

    HostedSync(OpenDatabase database, DittoConfig config, Transports transports, @Nullable DittoAuthenticator auth) {
        this.database = database;
        this.transports = transports;
        this.auth = auth;
        this.followsHost = config.getSystemParameters().keySet().stream()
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
            if (auth != null) {
                auth.stretchInterval(next.retryIntervalMs);
            }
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
