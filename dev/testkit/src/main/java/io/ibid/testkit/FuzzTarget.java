package io.ibid.testkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A parser of untrusted bytes. A test class that implements this gets two tests: the default suite runs the seeds, and
 * {@code --long} lets {@link Jazzer} mutate them. Keep each finding as a plain test in that class.
 */
public interface FuzzTarget {
    /** Returns valid inputs that Ibid's own code has written. */
    List<byte[]> seeds() throws Exception;

    /**
     * Returns true if the input is valid, and false if the parser rejects it in the documented way. Any exception from
     * this method is a finding.
     */
    boolean accepts(byte[] input) throws Exception;

    @Test
    default void the_seeds_are_valid_and_their_halves_harm_nothing() throws Exception {
        List<byte[]> seeds = seeds();
        assertTrue(seeds.size() > 1, "too few seeds");
        for (int i = 0; i < seeds.size(); i++) {
            byte[] seed = seeds.get(i);
            assertTrue(accepts(seed), "seed " + i + " is rejected");
            accepts(Arrays.copyOf(seed, seed.length / 2));
        }
    }

    @Test
    @Tag("long")
    default void jazzer_finds_nothing(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        Jazzer.fuzz(this, folder);
    }
}
