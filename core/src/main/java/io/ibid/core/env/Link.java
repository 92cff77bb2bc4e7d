package io.ibid.core.env;

/**
 * One established, ordered, reliable stream of frames to one remote peer. A frame is what the transport
 * length-prefixes: channel byte, version and flags, messages. Loop only.
 */
public interface Link {

    /**
     * Queues one frame. Never blocks: the sender bounds what it queues by {@link #queuedBytes}. The transport may
     * compress the messages of a frame when {@code compressible} is set.
     */
    void send(byte[] frame, boolean compressible);

    /** Bytes accepted by {@link #send} and not yet handed to the network. */
    long queuedBytes();

    /** Flushes what is queued, then closes. Idempotent; the handler gets {@code closed} once. */
    void close(String reason);

    /**
     * Stops reading from the network until {@link #resumeReading} or {@link #close}. Frames that were read already
     * still arrive.
     */
    default void pauseReading() {}

    default void resumeReading() {}

    /** The remote peer's address, for messages. */
    String remoteAddress();

    /** True when this side dialled. */
    boolean isDialler();

    /** What carries it: {@code tcp}, {@code tls}, {@code websocket}, {@code simulated}. */
    String transport();

    default LinkProfile profile() {
        return LinkProfile.LAN;
    }

    /** What the greeting on this link shows the remote peer to prove who we are; empty: nothing. */
    default byte[] credential() {
        return new byte[0];
    }

    /** The remote peer does not accept what {@link #credential} shows. */
    default void credentialRefused() {}

    /**
     * Verifies that the remote peer is who its HELLO says, and decides what it may do. The core takes the server role
     * from the result alone.
     *
     * @param peerKey the compressed public point in its HELLO
     * @param claimsServer whether its HELLO says that it is a server
     * @param credential the credential in its HELLO, or in a later RENEW
     * @return the encoding of its {@code Grant}, whose package depends on this one
     * @throws io.ibid.core.error.IbidException with the reason, which the remote peer is told, if it is rejected
     */
    byte[] authenticate(byte[] peerKey, boolean claimsServer, byte[] credential);

    /** Bytes on the wire so far, headers and compression included. */
    long sentBytes();

    /** Bytes on the wire so far, headers and compression included. */
    long receivedBytes();

    /** What has arrived so far, also of a frame that is not whole yet. */
    default Inflow inflow() {
        return Inflow.UNKNOWN;
    }

    /** Told about a link's events, on the loop. */
    interface Handler {
        /** One whole frame, already decompressed. */
        void received(byte[] frame);

        /** Everything queued so far has left; more may be sent. */
        void drained();

        /**
         * Any thread. If this returns false when the queue has become empty, the link may leave out {@link #drained}.
         */
        default boolean awaitsDrain() {
            return true;
        }

        /** The link is about to close, for a cause that a diagnosis should name. Only the first call counts. */
        default void failing(ConnectionFailure failure) {}

        /** This peer has logged in again. The remote peer must get this credential, or the link must close. */
        default void renewed(byte[] credential) {}

        /** The link is gone. Last call. */
        void closed(String reason);
    }
}
