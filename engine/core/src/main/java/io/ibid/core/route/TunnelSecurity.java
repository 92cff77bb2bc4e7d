package io.ibid.core.route;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;

/**
 * Mutual TLS for tunnels, which the platform provides. Methods throw {@link io.ibid.core.error.IbidException} with the
 * reason of a failure.
 */
public interface TunnelSecurity {

    /** Off the loop. A session whose handshake succeeds only with the holder of this key. */
    Session connect(PeerKey responder);

    /**
     * Off the loop.
     *
     * @param isOnDialledLink whether the tunnel arrives over a link that this peer has dialled
     */
    Session accept(boolean isOnDialledLink);

    /** One end of a TLS connection, without any I/O. One thread at a time. */
    interface Session {

        /**
         * Off the loop. Advances the handshake, decrypts and encrypts.
         *
         * @param received any piece of the remote peer's stream
         * @param plaintext to send; empty until the handshake has ended
         */
        Output process(byte[] received, byte[] plaintext);

        /** After the handshake: what proves this peer's grant, together with its certificate. */
        byte[] credential();

        /** After the handshake: verifies the remote peer's {@link #credential}. */
        Grant authenticate(byte[] credential);

        /** After the handshake: the key that the remote peer has proved. Safe beside {@link #process}. */
        PeerKey remoteKey();
    }

    /**
     * @param ciphertext to send
     * @param plaintext that was received
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Output(byte[] ciphertext, byte[] plaintext, boolean hasHandshakeEnded) {}
}
