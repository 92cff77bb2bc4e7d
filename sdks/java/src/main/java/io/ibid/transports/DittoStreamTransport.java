package io.ibid.transports;

import java.io.IOException;

/**
 * A transport of the application's own: a byte stream to one other peer, such as a serial line or a Bluetooth socket.
 * Add it at both ends with {@code DittoSync.addTransport}. The two ends are alike, and neither has to start first.
 *
 * <p>The peers authenticate each other and encrypt as they do over TCP, so both need the shared key or a login. The
 * stream must carry all 256 byte values in order. It may stay open while a peer restarts. After lost or damaged bytes
 * the peers reconnect and resume.
 */
@FunctionalInterface
public interface DittoStreamTransport {

    /**
     * Opens the stream, and may block until the other end is there. Ibid calls it on a thread of its own when sync
     * starts, and again with backoff after this method has failed or the stream has ended. When sync stops, Ibid
     * interrupts that thread and closes the stream.
     */
    DittoByteStream open() throws IOException;
}
