package io.ibid.core.env;

/** The only source of randomness. Seeded in the simulation, cryptographically strong in production. */
public interface Randomness {

    void fill(byte[] bytes);

    /** Returns a uniformly distributed number in {@code [0, bound)}. The bound must be positive. */
    long below(long bound);
}
