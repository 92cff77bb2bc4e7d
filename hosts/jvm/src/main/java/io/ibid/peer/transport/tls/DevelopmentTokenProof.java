package io.ibid.peer.transport.tls;

import io.ibid.core.value.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * The credential in a HELLO on plain TCP, with which a peer shows a server that it has the development token. It is a
 * hash of the peer key and the token, so another peer key cannot use it.
 */
public final class DevelopmentTokenProof {
    private DevelopmentTokenProof() {}

    public static byte[] of(String token, byte[] peerKey) {
        MessageDigest digest = Sha256.digest();
        digest.update(peerKey);
        return digest.digest(token.getBytes(StandardCharsets.UTF_8));
    }
}
