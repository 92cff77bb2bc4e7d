package io.ibid.core.route;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;

/**
 * Mutual TLS for tunnels, which the platform provides. Methods throw {@link io.ibid.core.error.IbidException} with the
 * reason of a failure.
 */
public interface TunnelSecurity {

    /** Returns a session whose handshake succeeds only with the holder of this key. Runs off the loop. */
    Session connect(PeerKey responder);

    /**
     * Returns the responder's session. Runs off the loop.
     *
     * @param isOnDialledLink whether the tunnel arrives over a link that this peer has dialled
     */
    Session accept(boolean isOnDialledLink);

    /** One end of a TLS connection, without any I/O. One thread at a time. */
    interface Session {

        /**
         * Advances the handshake, decrypts and encrypts. Runs off the loop.
         *
         * @param received any piece of the remote peer's stream
         * @param plaintext the bytes to send; empty until the handshake has ended
         */
        Output process(byte[] received, byte[] plaintext);

        /**
         * Returns the credential that proves this peer's grant, together with its certificate. The handshake must be
         * complete.
         */
        byte[] credential();

        /** Verifies the remote peer's {@link #credential}. The handshake must be complete. */
        Grant authenticate(byte[] credential);

        /**
         * Returns the key that the remote peer has proved in the handshake. It may be called while {@link #process}
         * runs.
         */
        PeerKey remoteKey();
    }

    /**
     * @param ciphertext the bytes to send
     * @param plaintext the bytes that were received
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Output(byte[] ciphertext, byte[] plaintext, boolean hasHandshakeEnded) {}
}
