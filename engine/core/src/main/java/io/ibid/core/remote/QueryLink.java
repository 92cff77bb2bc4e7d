package io.ibid.core.remote;

import io.ibid.core.auth.Grant;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What carries the frames of remote queries to one remote peer: the link of a session, or a tunnel.
 *
 * @param requester the remote peer's grant if it may query this device; else null
 */
record QueryLink(
        Consumer<byte[]> sender,
        LongSupplier queuedBytes,
        @Nullable Grant requester) {

    void send(RemoteMessage message) {
        sender.accept(RemoteCodec.frame(message));
    }
}
