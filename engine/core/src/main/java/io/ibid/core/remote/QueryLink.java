package io.ibid.core.remote;

import io.ibid.core.auth.Grant;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the frames of remote queries to one remote peer, over the link of a session or through a tunnel.
 *
 * @param requester the remote peer's grant if that peer may query this device, and otherwise null
 */
record QueryLink(
        Consumer<byte[]> sender,
        LongSupplier queuedBytes,
        @Nullable Grant requester) {

    void send(RemoteMessage message) {
        sender.accept(RemoteCodec.frame(message));
    }
}
