package io.ibid.peer.encryption;

import io.ibid.core.storage.file.FileCipher;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.function.Supplier;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** The platform's AES-256-GCM under one key, with the position as the nonce. Thread-safe. */
final class AesGcm implements FileCipher {
    static final int TAG_BYTES = 16;

    private static final ThreadLocal<Cipher> OF_THREAD = ThreadLocal.withInitial(AesGcm::newCipher);

    private final SecretKeySpec key;
    private final Supplier<Cipher> ciphers;

    private AesGcm(byte[] key, Supplier<Cipher> ciphers) {
        this.key = new SecretKeySpec(key, "AES");
        this.ciphers = ciphers;
    }

    static AesGcm forBlocks(byte[] key) {
        return new AesGcm(key, OF_THREAD::get);
    }

    /** Takes a new {@link Cipher} for each call, because a used one refuses to seal the same file name again. */
    static AesGcm forMessage(byte[] key) {
        return new AesGcm(key, AesGcm::newCipher);
    }

    private static Cipher newCipher() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this platform has no AES-GCM", e);
        }
    }

    @Override
    public int tagBytes() {
        return TAG_BYTES;
    }

    @Override
    public void seal(long position, byte[] plain, int length, byte[] sealed, int offset) {
        try {
            start(Cipher.ENCRYPT_MODE, position, length).doFinal(plain, 0, length, sealed, offset);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt with AES-GCM: " + e, e);
        }
    }

    @Override
    public boolean open(long position, byte[] sealed, int offset, int length, byte[] plain) {
        try {
            Cipher cipher = start(Cipher.DECRYPT_MODE, position, length);
            if (cipher.getOutputSize(length) <= plain.length) {
                cipher.doFinal(sealed, offset, length, plain, 0);
            } else { // a provider may demand space for the tag too
                System.arraycopy(cipher.doFinal(sealed, offset, length), 0, plain, 0, length - TAG_BYTES);
            }
            return true;
        } catch (BadPaddingException wrongTag) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot decrypt with AES-GCM: " + e, e);
        }
    }

    private Cipher start(int mode, long position, int length) throws GeneralSecurityException {
        byte[] nonce = ByteBuffer.allocate(12).putLong(4, position).array();
        Cipher cipher = ciphers.get();
        cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, nonce));
        CipherWarmUp.count(cipher, length);
        return cipher;
    }
}
