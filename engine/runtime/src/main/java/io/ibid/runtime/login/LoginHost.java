package io.ibid.runtime.login;

import io.ibid.core.env.Offload;
import java.util.function.UnaryOperator;

/**
 * The effects that a host supplies for logins.
 *
 * @param peerKey the name of this device
 * @param signer returns the device's signature of a challenge, in DER
 * @param reader reads the certificate and the grant of a login
 * @param offload runs the calls of the store, the signer and the reader. Statements must not occupy it, because a
 *     statement may wait for a logout
 * @param secretIterations the cost of hashing the secret of a remembered login
 */
public record LoginHost(
        String peerKey,
        UnaryOperator<byte[]> signer,
        LoginCredential.Reader reader,
        LoginStore store,
        LoginHttp http,
        Offload offload,
        long secretIterations) {
    public LoginHost(
            String peerKey,
            UnaryOperator<byte[]> signer,
            LoginCredential.Reader reader,
            LoginStore store,
            LoginHttp http,
            Offload offload) {
        this(peerKey, signer, reader, store, http, offload, SecretVerifier.ITERATIONS);
    }
}
