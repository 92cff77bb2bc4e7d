package io.ibid.server.sync;

import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.ibid.peer.transport.stream.MessagePipe;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** A WebSocket whose messages are the pieces of a byte stream. Confined to the connection's thread. */
public final class ByteTunnel extends DelegatingSocket {
    private final Function<Headers, Consumer<MessagePipe>> receiverOf;

    /**
     * Creates the listener.
     *
     * @param receiverOf is given the headers of the upgrade, and may reject them. Its result receives the pipe once
     *     that is open
     */
    public ByteTunnel(Function<Headers, Consumer<MessagePipe>> receiverOf) {
        this.receiverOf = receiverOf;
    }

    @Override
    public Optional<Headers> onHttpUpgrade(HttpPrologue prologue, Headers headers) {
        socket = SyncSocket.ofBytes(receiverOf.apply(headers));
        return Optional.empty();
    }
}
