package io.ibid.web.parity.probe;

import io.ibid.core.env.PeerKey;
import io.ibid.core.value.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/** Replaces the simulator's fake signature, which is a SHA-512. The Wasm has only SHA-256. */
public final class PortableSignatures {
    private PortableSignatures() {}

    public static byte[] signature(PeerKey signer, byte[] message) {
        MessageDigest hash = Sha256.digest();
        hash.update(signer.bytes());
        byte[] half = hash.digest(message);
        return ByteBuffer.allocate(2 * half.length)
                .put(half)
                .put(hash.digest(half))
                .array();
    }
}
