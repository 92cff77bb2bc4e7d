package io.ibid.core.remote;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What carries the frames of remote queries to one remote peer: the link of a session, or a tunnel.
 *
 * @param acceptsRequests whether the remote peer may query this device
 */
record QueryLink(Consumer<byte[]> sender, LongSupplier queuedBytes, boolean acceptsRequests) {

    void send(RemoteMessage message) {
        sender.accept(RemoteCodec.frame(message));
    }
}
