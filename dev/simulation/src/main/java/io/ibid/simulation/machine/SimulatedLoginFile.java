package io.ibid.simulation.machine;

import io.ibid.runtime.login.LoginStore;
import java.io.IOException;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The file of a device's logins, whose writes sometimes fail. It outlives the device's processes. */
public final class SimulatedLoginFile implements LoginStore {
    /** One in so many writes of the logins' file fails. */
    private static final int WRITES_PER_FAILURE = 8;

    private final SplittableRandom random;
    private byte @Nullable [] content;

    public SimulatedLoginFile(SplittableRandom random) {
        this.random = random;
    }

    @Override
    public byte @Nullable [] read() {
        return content;
    }

    @Override
    public void write(byte[] next) throws IOException {
        if (random.nextInt(WRITES_PER_FAILURE) == 0) {
            throw new IOException("input/output error");
        }
        content = next;
    }

    @Override
    public void delete() {
        content = null;
    }

    @Override
    public String toString() {
        return "the simulated file of logins";
    }
}
