package io.ibid.simulation.workload;

import io.ibid.simulation.population.Rights;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The workload and fault rates of a run. All rates are totals over all peers. Immutable.
 *
 * @param tenants the number of tenants in each collection
 * @param documentsPerTenant the number of documents of each tenant in each collection
 * @param busyMs the duration of the busy phase
 * @param indexingsPerSecond the rate at which indexes are created and dropped
 * @param subscriptionChangesPerSecond the rate at which subscriptions are added and cancelled
 * @param scopesPerSecond the rate at which sync scopes change
 * @param watchPercent the percentage of processes that have an observer
 * @param hasSearch whether fields hold sentences and arrays, and whether their indexes are full-text and array indexes
 */
public record Traffic(
        List<String> collections,
        int tenants,
        int documentsPerTenant,
        long busyMs,
        double writesPerSecond,
        double faultsPerSecond,
        double indexingsPerSecond,
        double subscriptionChangesPerSecond,
        double scopesPerSecond,
        int powerCutPercent,
        int evictPercent,
        int deletePercent,
        int watchPercent,
        int textCharactersMax,
        boolean hasSearch) {
    public static final int TEXT_CHARACTERS_MAX = 1_600;

    /** A rate that is practically zero. Rates must be positive. */
    public static final double NEVER = 1e-9;

    private static final double SEARCH_INDEXINGS_PER_SECOND = 4;

    /** Creates traffic without search. */
    public Traffic(
            List<String> collections,
            int tenants,
            int documentsPerTenant,
            long busyMs,
            double writesPerSecond,
            double faultsPerSecond,
            double indexingsPerSecond,
            double subscriptionChangesPerSecond,
            double scopesPerSecond,
            int powerCutPercent,
            int evictPercent,
            int deletePercent,
            int watchPercent,
            int textCharactersMax) {
        this(
                collections,
                tenants,
                documentsPerTenant,
                busyMs,
                writesPerSecond,
                faultsPerSecond,
                indexingsPerSecond,
                subscriptionChangesPerSecond,
                scopesPerSecond,
                powerCutPercent,
                evictPercent,
                deletePercent,
                watchPercent,
                textCharactersMax,
                false);
    }

    /** Returns a copy with search, in which indexes change often. */
    public Traffic withSearch() {
        return new Traffic(
                collections,
                tenants,
                documentsPerTenant,
                busyMs,
                writesPerSecond,
                faultsPerSecond,
                SEARCH_INDEXINGS_PER_SECOND,
                subscriptionChangesPerSecond,
                scopesPerSecond,
                powerCutPercent,
                evictPercent,
                deletePercent,
                watchPercent,
                textCharactersMax,
                true);
    }

    public static Traffic draw(SplittableRandom random, int peers) {
        return new Traffic(
                List.of("a", "b", "c").subList(0, random.nextInt(1, 4)),
                random.nextInt(1, 4),
                random.nextInt(1, 4),
                random.nextLong(4_000, peers < 10 ? 12_000 : 7_000),
                random.nextDouble(5, peers < 10 ? 40 : 20),
                random.nextDouble(0.3, 3),
                random.nextDouble(0.3, peers < 10 ? 4 : 1),
                random.nextInt(3) == 0 ? random.nextDouble(0.2, 3) : NEVER,
                random.nextInt(5) == 0 ? random.nextDouble(0.1, 1) : NEVER,
                random.nextInt(0, 100),
                random.nextInt(0, 8),
                random.nextBoolean() ? 10 : 0,
                random.nextInt(4) == 0 ? 50 : 0,
                TEXT_CHARACTERS_MAX);
    }

    /**
     * Draws traffic over so many documents that most are written only once. A second write would hide that a peer has
     * missed the first.
     */
    public static Traffic sparse(SplittableRandom random) {
        return new Traffic(
                List.of("a", "b", "c").subList(0, random.nextInt(1, 4)),
                random.nextInt(1, 4),
                random.nextInt(2, 16),
                random.nextLong(4_000, 16_000),
                random.nextDouble(5, 30),
                random.nextDouble(0.05, 1),
                NEVER,
                random.nextBoolean() ? random.nextDouble(0.2, 5) : NEVER,
                random.nextInt(8) == 0 ? random.nextDouble(0.1, 2) : NEVER,
                random.nextInt(0, 100),
                random.nextInt(3) == 0 ? random.nextInt(1, 20) : 0,
                random.nextBoolean() ? 10 : 0,
                0,
                TEXT_CHARACTERS_MAX);
    }

    /**
     * Draws traffic with frequent changes of subscriptions and scopes, and sometimes with documents that take seconds
     * on a slow link.
     */
    public static Traffic hectic(SplittableRandom random) {
        return new Traffic(
                List.of("a", "b").subList(0, random.nextInt(1, 3)),
                random.nextInt(1, 3),
                random.nextInt(4, 20),
                random.nextLong(2_000, 6_000),
                random.nextDouble(15, 50),
                random.nextDouble(0.05, 1),
                NEVER,
                random.nextBoolean() ? random.nextDouble(3, 25) : NEVER,
                random.nextInt(3) == 0 ? random.nextDouble(1, 10) : NEVER,
                random.nextInt(0, 100),
                random.nextBoolean() ? random.nextInt(5, 50) : 0,
                random.nextBoolean() ? 10 : 0,
                0,
                random.nextInt(3) == 0 ? 20_000 : TEXT_CHARACTERS_MAX);
    }

    /** Draws a shop's traffic. It has few documents, so that different users write the same ones. */
    public static Traffic ofShop(SplittableRandom random) {
        return new Traffic(
                List.of("a", "b").subList(0, random.nextInt(1, 3)),
                Rights.TENANTS,
                random.nextInt(2, 10),
                random.nextLong(6_000, 20_000),
                random.nextDouble(2, 8),
                random.nextDouble(0.05, 1),
                NEVER,
                random.nextInt(3) == 0 ? random.nextDouble(0.2, 2) : NEVER,
                NEVER,
                random.nextInt(0, 100),
                random.nextBoolean() ? random.nextInt(1, 20) : 0,
                random.nextBoolean() ? 10 : 0,
                0,
                TEXT_CHARACTERS_MAX);
    }

    /** Draws traffic that lasts long enough for devices to walk out of range, and is light enough for a radio. */
    public static Traffic overRadios(SplittableRandom random) {
        return new Traffic(
                List.of("a", "b").subList(0, random.nextInt(1, 3)),
                random.nextInt(1, 4),
                random.nextInt(2, 12),
                random.nextLong(30_000, 90_000),
                random.nextDouble(0.5, 3),
                random.nextDouble(0.02, 0.3),
                NEVER,
                random.nextInt(3) == 0 ? random.nextDouble(0.05, 0.5) : NEVER,
                NEVER,
                random.nextInt(0, 100),
                random.nextInt(3) == 0 ? random.nextInt(1, 20) : 0,
                random.nextBoolean() ? 10 : 0,
                0,
                TEXT_CHARACTERS_MAX);
    }

    /** Returns the time that peers get to converge after the busy phase. */
    public long calmMs() {
        return textCharactersMax > TEXT_CHARACTERS_MAX ? 240_000 : 45_000;
    }

    /** How many different documents the applications write. */
    public int documents() {
        return collections.size() * tenants * documentsPerTenant;
    }
}
