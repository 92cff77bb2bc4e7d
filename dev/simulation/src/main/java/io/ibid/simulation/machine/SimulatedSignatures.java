package io.ibid.simulation.machine;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * A cheap substitute for signatures: a hash of the signer's key and the message. It suffices because no simulated peer
 * forges one.
 */
public record SimulatedSignatures(PeerKey own) implements Signatures {

    @Override
    public byte[] sign(byte[] message) {
        return signature(own, message);
    }

    @Override
    public boolean isSigned(PeerKey signer, byte[] message, byte[] signature) {
        return Arrays.equals(signature(signer, message), signature);
    }

    private static byte[] signature(PeerKey signer, byte[] message) {
        try {
            MessageDigest hash = MessageDigest.getInstance("SHA-512");
            hash.update(signer.bytes());
            return hash.digest(message);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform of today has SHA-512", e);
        }
    }
}
