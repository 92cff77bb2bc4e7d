package io.ibid.peer.encryption;

import static io.ibid.runtime.encryption.CipherProvider.TAG_BYTES;

import io.ibid.core.storage.file.FileCipher;
import io.ibid.peer.platform.Threads;
import io.ibid.runtime.encryption.CipherProvider;
import io.ibid.runtime.encryption.EncryptionKey;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The platform's AES-256-GCM under one key, with the position as the nonce. Thread-safe. */
final class AesGcm implements FileCipher {
    private static final ThreadLocal<Cipher> OF_THREAD = ThreadLocal.withInitial(AesGcm::newCipher);

    /** A provider may keep a buffer of the largest message, so larger ones do not use {@link #opener}. */
    private static final int OPENER_BYTES_MAX = 16 << 10;

    /**
     * A cipher for decryption that keeps this key's schedule. The thread's cipher would compute it again whenever a
     * read moves to another file.
     */
    private final AtomicReference<@Nullable Cipher> opener = new AtomicReference<>();

    private final SecretKeySpec key;
    private final Supplier<Cipher> ciphers;

    private AesGcm(byte[] key, Supplier<Cipher> ciphers) {
        this.key = new SecretKeySpec(key, "AES");
        this.ciphers = ciphers;
    }

    static AesGcm forBlocks(byte[] key) {
        return new AesGcm(key, OF_THREAD::get);
    }

    /**
     * Returns a cipher that creates a new {@link Cipher} for each call, because a used one refuses to seal the same
     * file name again.
     */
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
            start(ciphers.get(), Cipher.ENCRYPT_MODE, position, length).doFinal(plain, 0, length, sealed, offset);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt with AES-GCM: " + e, e);
        }
    }

    @Override
    public boolean open(long position, byte[] sealed, int offset, int length, byte[] plain) {
        if (length > OPENER_BYTES_MAX) {
            return open(ciphers.get(), position, sealed, offset, length, plain);
        }
        Cipher spare = opener.getAndSet(null);
        Cipher cipher = spare != null ? spare : newCipher();
        boolean isAuthentic = open(cipher, position, sealed, offset, length, plain);
        opener.lazySet(cipher);
        return isAuthentic;
    }

    private boolean open(Cipher cipher, long position, byte[] sealed, int offset, int length, byte[] plain) {
        try {
            start(cipher, Cipher.DECRYPT_MODE, position, length);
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

    private Cipher start(Cipher cipher, int mode, long position, int length) throws GeneralSecurityException {
        byte[] nonce = ByteBuffer.allocate(12).putLong(4, position).array();
        cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, nonce));
        CipherWarmUp.count(cipher, length);
        return cipher;
    }

    /**
     * Warms up the AES cipher. HotSpot uses the processor's AES instructions only in code that C2 has compiled, and C2
     * waits for thousands of calls, whatever their size. Until then the cipher is more than ten times slower. So once a
     * process has encrypted or decrypted a certain amount, a thread makes these calls with tiny messages.
     */
    private static final class CipherWarmUp {
        private static final int ROUNDS = 10_000;
        private static final int MESSAGE_BYTES = 56;

        private static final AtomicLong BYTES_UNTIL_START = new AtomicLong(512 << 10);

        private CipherWarmUp() {}

        static void count(Cipher cipher, int bytes) {
            if (BYTES_UNTIL_START.get() <= 0) {
                return;
            }
            long before = BYTES_UNTIL_START.getAndAdd(-bytes);
            if (before > 0 && before <= bytes && cipher.getProvider().getName().equals("SunJCE")) {
                Threads.tryStart(Threads.daemons("ibid-cipher-warm-up"), CipherWarmUp::run);
            }
        }

        private static void run() {
            AesGcm cipher = AesGcm.forBlocks(new byte[EncryptionKey.BYTES]);
            byte[] plain = new byte[MESSAGE_BYTES];
            byte[] sealed = new byte[MESSAGE_BYTES + CipherProvider.TAG_BYTES];
            for (int round = 0; round < ROUNDS; round++) {
                // The lengths vary, or else the first real block would leave the compiled paths.
                int length = MESSAGE_BYTES - round % 16;
                cipher.seal(round, plain, length, sealed, 0);
                cipher.open(round, sealed, 0, length + CipherProvider.TAG_BYTES, plain);
            }
        }
    }
}
