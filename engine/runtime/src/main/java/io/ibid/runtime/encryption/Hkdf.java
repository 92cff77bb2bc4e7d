package io.ibid.runtime.encryption;

import io.ibid.core.value.ByteWriter;

/** HKDF with HMAC-SHA256 (RFC 5869), for outputs of 32 bytes. JDK 17 and Android have none. */
public final class Hkdf {
    private Hkdf() {}

    public static byte[] extract(CipherProvider provider, byte[] salt, byte[] secret) {
        return provider.hmac(salt.length == 0 ? new byte[32] : salt, secret);
    }

    /** @param info its parts are concatenated */
    public static byte[] expand(CipherProvider provider, byte[] key, byte[]... info) {
        ByteWriter message = new ByteWriter();
        for (byte[] part : info) {
            message.bytes(part);
        }
        return provider.hmac(key, message.u8(1).toByteArray());
    }
}
