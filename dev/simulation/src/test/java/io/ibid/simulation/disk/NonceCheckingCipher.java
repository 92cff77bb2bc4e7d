package io.ibid.simulation.disk;

import io.ibid.core.storage.file.FileCipher;
import io.ibid.core.storage.file.StoreCipher;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;

/** Checksums under fresh salts. It fails if a store seals a position twice, which would break a real cipher. */
final class NonceCheckingCipher implements StoreCipher {
    private final Set<String> nonces = new LinkedHashSet<>();
    private long salts;

    @Override
    public byte[] newSalt() {
        return ByteBuffer.allocate(SALT_BYTES).putLong(++salts).array();
    }

    @Override
    public FileCipher forFile(String name, byte[] salt) {
        FileCipher checksums = NONE.forFile(name, salt);
        long saltNumber = ByteBuffer.wrap(salt).getLong();
        return new FileCipher() {
            @Override
            public int tagBytes() {
                return checksums.tagBytes();
            }

            @Override
            public void seal(long position, byte[] plain, int length, byte[] sealed, int offset) {
                if (saltNumber == 0 || !nonces.add(saltNumber + "/" + position)) {
                    throw new AssertionError(name + " reuses the nonce " + position + " of the salt " + saltNumber);
                }
                checksums.seal(position, plain, length, sealed, offset);
            }

            @Override
            public boolean open(long position, byte[] sealed, int offset, int length, byte[] plain) {
                return checksums.open(position, sealed, offset, length, plain);
            }
        };
    }
}
