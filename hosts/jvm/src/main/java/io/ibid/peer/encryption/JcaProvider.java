package io.ibid.peer.encryption;

import io.ibid.core.storage.file.FileCipher;
import io.ibid.runtime.encryption.CipherProvider;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The primitives of the JVM and of Android. Thread-safe. */
public final class JcaProvider implements CipherProvider {
    public static final CipherProvider INSTANCE = new JcaProvider();

    private final SecureRandom random = new SecureRandom();

    private JcaProvider() {}

    @Override
    public byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    @Override
    public byte[] hmac(byte[] key, byte[] message) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this platform has no HMAC-SHA256", e);
        }
    }

    @Override
    public FileCipher forBlocks(byte[] key) {
        return AesGcm.forBlocks(key);
    }

    @Override
    public FileCipher forMessage(byte[] key) {
        return AesGcm.forMessage(key);
    }
}
