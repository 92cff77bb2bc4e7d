package io.ibid.core.env;

/**
 * One established, ordered, reliable stream of frames to one remote peer. The transport prefixes each frame with its
 * length. A frame consists of a channel byte, the version and flags, and messages. Loop only.
 */
public interface Link {

    /**
     * Queues one frame. Never blocks: the sender limits the queue by watching {@link #queuedBytes}. The transport may
     * compress the messages of a frame when {@code compressible} is set.
     */
    void send(byte[] frame, boolean compressible);

    /** Returns the bytes that {@link #send} has accepted and not yet handed to the network. */
    long queuedBytes();

    /** Sends the queued frames, and then closes the link. Idempotent; the handler gets {@code closed} once. */
    void close(String reason);

    /**
     * Stops reading from the network until {@link #resumeReading} or {@link #close}. Frames that were read already
     * still arrive.
     */
    default void pauseReading() {}

    default void resumeReading() {}

    /** Called when the session waits for the next frame, so that a device does not sleep through that wait. */
    default void onResponseExpected() {}

    /** Returns the remote peer's address, for messages. */
    String remoteAddress();

    /** Whether this side has dialled. */
    boolean isDialler();

    /** Returns the transport's name, such as {@code tcp}, {@code tls}, {@code websocket} or {@code simulated}. */
    String transport();

    default LinkProfile profile() {
        return LinkProfile.LAN;
    }

    /** Returns the credential by which this peer's HELLO proves its identity; empty for none. */
    default byte[] credential() {
        return new byte[0];
    }

    /** Called when the remote peer has rejected the {@link #credential}. */
    default void credentialRefused() {}

    /** Whether the {@link #credential} is a token that the next dial exchanges after {@link #credentialOutdated}. */
    default boolean exchangesCredential() {
        return false;
    }

    /** Called when the server has reported that the sets of the {@link #credential} have changed. */
    default void credentialOutdated() {}

    /** Whether the {@link #credential} is the token of the login that identifies this device, and not one at a further server. */
    default boolean showsOwnLogin() {
        return false;
    }

    /** Requests an exchange of the token while this link stays open, because the credential for neighbours is outdated. */
    default void refreshCredential() {}

    /**
     * Verifies that the remote peer has the identity that its HELLO claims, and decides what it may do. The core takes
     * the server role from the result alone.
     *
     * @param peerKey the compressed public point in its HELLO
     * @param claimsServer whether its HELLO claims that it is a server
     * @param credential the credential in its HELLO, or in a later RENEW
     * @return the encoding of its {@code Grant}, whose package depends on this one
     * @throws io.ibid.core.error.IbidException with the reason, which is sent to the remote peer, if it is rejected
     */
    byte[] authenticate(byte[] peerKey, boolean claimsServer, byte[] credential);

    /** Returns the bytes sent so far, as on the wire, with headers and after compression. */
    long sentBytes();

    /** Returns the bytes received so far, as on the wire, with headers and before decompression. */
    long receivedBytes();

    /** Returns the progress of receiving, including an incomplete frame. */
    default Inflow inflow() {
        return Inflow.UNKNOWN;
    }

    /** Receives a link's events, on the loop. */
    interface Handler {
        /** Receives one whole frame, already decompressed. */
        void received(byte[] frame);

        /** Called when all queued frames have been sent, so that more may be queued. */
        void drained();

        /**
         * Whether the handler needs {@link #drained}. If this returns false when the queue has become empty, the link
         * may omit that call. Thread-safe.
         */
        default boolean awaitsDrain() {
            return true;
        }

        /**
         * Called when the link is about to close, for a cause that a diagnosis should name. Only the first call counts.
         */
        default void failing(ConnectionFailure failure) {}

        /**
         * Called when this peer has logged in again. The remote peer must get this credential, or the link must close.
         */
        default void renewed(byte[] credential) {}

        /** Called last, when the link has closed. */
        void closed(String reason);
    }
}
