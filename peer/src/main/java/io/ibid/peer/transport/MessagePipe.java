package io.ibid.peer.transport;

import io.ibid.core.env.LinkProfile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One connection that carries whole messages in both directions. Blocking: one thread reads, another writes, any thread closes. */
public interface MessagePipe {
    /**
     * Writes the messages in their order.
     *
     * @return the bytes that this put on the network
     */
    long write(List<byte[]> messages) throws IOException;

    /** The next message; null when the remote side has ended its direction between two messages. */
    byte @Nullable [] read() throws IOException;

    /** Ends our direction behind what was written. The other direction may go on. */
    void finish() throws IOException;

    /** Ends both directions at once, also for a thread that is reading or writing. Idempotent. */
    void close() throws IOException;

    boolean isClosed();

    /** The remote side's address, for messages. */
    String remoteAddress();

    /** See {@link io.ibid.core.env.Link#transport}. */
    String transport();

    LinkProfile profile();
}
