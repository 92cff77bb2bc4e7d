package io.ibid.peer.encryption;

import io.ibid.peer.platform.Threads;
import io.ibid.runtime.encryption.CipherProvider;
import io.ibid.runtime.encryption.EncryptionKey;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;

/**
 * Warms up the AES cipher. HotSpot uses the processor's AES instructions only in code that C2 has compiled, and C2
 * waits for thousands of calls, whatever their size. Until then the cipher is more than ten times slower. So once a
 * process has encrypted or decrypted a certain amount, a thread makes these calls with tiny messages.
 */
final class CipherWarmUp {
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
            Threads.daemon("ibid-cipher-warm-up", CipherWarmUp::run).start();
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
