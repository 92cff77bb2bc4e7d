package io.ibid.runtime.sync;

import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.status.SyncFacts;
import io.ibid.core.value.Value;
import io.ibid.runtime.radio.RadioStatus;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The state of a peer's sync and transports, as the system collections report it. */
public interface SyncState {
    /** Returns the facts for a diagnosis; null unless sync is active. */
    @Nullable
    SyncFacts facts();

    /** Returns whether this peer has a shared key or a valid login. */
    boolean hasCredential();

    /** Returns the addresses of the open ports. */
    List<String> listening();

    LanStatus lanStatus();

    List<RadioStatus> radioStatuses();

    /**
     * Returns the identity metadata that each directly connected peer has proved in its TLS handshake. Does not block.
     */
    default Function<PeerKey, Value.Struct> identityMetadata() {
        return peer -> Value.Struct.EMPTY;
    }
}
