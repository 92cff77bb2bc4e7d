package io.ibid.peer.runtime.thread;

import io.ibid.core.env.Randomness;
import java.security.SecureRandom;

/** Cryptographically strong randomness, for ids, nonces and jitter. */
public final class SecureRandomness implements Randomness {
    private final SecureRandom random = new SecureRandom();

    @Override
    public void fill(byte[] bytes) {
        random.nextBytes(bytes);
    }

    @Override
    public long below(long bound) {
        return random.nextLong(bound);
    }
}
