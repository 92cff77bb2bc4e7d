package io.ibid.runtime.sync;

import io.ibid.core.database.Database;
import io.ibid.core.sync.status.SyncFacts;
import io.ibid.runtime.radio.RadioStatus;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The sync state of a device that has no ports, discovery or radios. */
public record ServerOnlySync(Database database, BooleanSupplier isStarted, BooleanSupplier isLoggedIn)
        implements SyncState {
    @Override
    public @Nullable SyncFacts facts() {
        return isStarted.getAsBoolean() ? database.sync().facts() : null;
    }

    @Override
    public boolean hasCredential() {
        return isLoggedIn.getAsBoolean();
    }

    @Override
    public List<String> listening() {
        return List.of();
    }

    @Override
    public LanStatus lanStatus() {
        return LanStatus.inactive(LanStatus.State.DISABLED);
    }

    @Override
    public List<RadioStatus> radioStatuses() {
        return List.of();
    }
}
