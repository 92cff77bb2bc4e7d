package io.ibid.runtime.sync;

import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.status.SyncFacts;
import io.ibid.core.value.Value;
import io.ibid.runtime.radio.RadioStatus;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the system collections report about a peer's sync and its transports. */
public interface SyncState {
    /** Null unless sync is active. */
    @Nullable
    SyncFacts facts();

    /** Whether this peer has a shared key or a valid login. */
    boolean hasCredential();

    /** The addresses of the open ports. */
    List<String> listening();

    LanStatus lanStatus();

    List<RadioStatus> radioStatuses();

    /** Returns the identity metadata that each directly connected peer has proved in its TLS handshake. Does not block. */
    default Function<PeerKey, Value.Struct> identityMetadata() {
        return peer -> Value.Struct.EMPTY;
    }
}
