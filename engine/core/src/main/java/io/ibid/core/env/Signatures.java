package io.ibid.core.env;

/** Signs and verifies with devices' keys. Thread-safe. Each call takes some tenths of a millisecond. */
public interface Signatures {
    /** The length of every signature. */
    int BYTES = 64;

    /** Signs a message with this device's key. */
    byte[] sign(byte[] message);

    /** Whether the device of this key has signed the message. */
    boolean isSigned(PeerKey signer, byte[] message, byte[] signature);
}
