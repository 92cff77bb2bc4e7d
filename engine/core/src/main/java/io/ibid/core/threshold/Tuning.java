package io.ibid.core.threshold;

import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Overrides the values of thresholds, and selects an {@link Ablation}, for tests and the simulator. Thread-safe.
 *
 * <pre>{@code
 * try (Tuning.Scope scope = Tuning.tiny(seed).recordingTo(coverage).install()) {
 *     // open databases, run the workload, close them
 * }
 * }</pre>
 */
public final class Tuning {
    /** Null in production. */
    private static volatile @Nullable Supplier<@Nullable Tuning> source;

    /** The seed from which tiny values are drawn; null for the values of production. */
    private final @Nullable Long seed;
    /** The values that were set, and those that have been read. */
    private final Map<Threshold, Long> values;

    private final Ablation ablation;
    private final ThresholdCoverage coverage;

    /** The time during which a tuning is in force. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    private Tuning(@Nullable Long seed, Map<Threshold, Long> values, Ablation ablation, ThresholdCoverage coverage) {
        this.ablation = ablation;
        this.seed = seed;
        this.values = values;
        this.coverage = coverage;
    }

    /**
     * Returns the values of production. Inside the scope of another tuning it reports to that one's coverage, so a test
     * can reuse other tests.
     */
    public static Tuning production() {
        return drawnFrom(null);
    }

    /**
     * Returns a tuning with tiny values for a quarter, a half, three quarters or all of the tunable thresholds,
     * depending on the seed: one tiny threshold can hide the path behind another. A value depends on the seed and the
     * threshold's name alone, so a new threshold changes no other draw.
     */
    public static Tuning tiny(long seed) {
        return drawnFrom(seed);
    }

    private static Tuning drawnFrom(@Nullable Long seed) {
        Tuning outer = current();
        return new Tuning(
                seed,
                new ConcurrentHashMap<>(),
                Ablation.NONE,
                outer == null ? new ThresholdCoverage() : outer.coverage);
    }

    private long draw(Threshold threshold) {
        Threshold.Range range = threshold.range();
        if (seed == null) {
            return range.production();
        }
        int quarters = 1 + Math.floorMod(mix(seed), 4);
        long bits = mix(mix(seed) + threshold.name().hashCode());
        return Math.floorMod(bits, 4) < quarters
                ? range.tinyMin() + Math.floorMod(mix(bits), range.tinyMax() - range.tinyMin() + 1)
                : range.production();
    }

    /** Spreads the bits of a number. The core may not use the JDK's random generators. */
    private static long mix(long number) {
        long bits = (number + 1) * 0x9e3779b97f4a7c15L;
        bits = (bits ^ (bits >>> 32)) * 0xd6e8feb86659fd93L;
        return bits ^ (bits >>> 32);
    }

    /** Returns the same tuning with one value set. */
    public Tuning with(Threshold threshold, long value) {
        Tuning changed = new Tuning(seed, new ConcurrentHashMap<>(values), ablation, coverage);
        changed.values.put(threshold, value);
        return changed;
    }

    /** Returns the same values, with this rule removed and no other. */
    public Tuning with(Ablation other) {
        return new Tuning(seed, values, other, coverage);
    }

    /** Returns the same values, with the comparisons reported to another coverage. */
    public Tuning recordingTo(ThresholdCoverage other) {
        return new Tuning(seed, values, ablation, other);
    }

    public ThresholdCoverage coverage() {
        return coverage;
    }

    /**
     * Puts this tuning in force for all threads of the process. Open databases inside the scope, and close them before
     * it ends.
     */
    public Scope install() {
        return install(() -> this);
    }

    /**
     * Lets a supplier choose the tuning for each comparison, null for production. The simulator has one tuning for each
     * thread.
     */
    public static Scope install(Supplier<@Nullable Tuning> supplier) {
        Supplier<@Nullable Tuning> previous = source;
        source = supplier;
        return () -> source = previous;
    }

    /** Returns the tuning that this thread reads, or that of production. */
    public static Tuning inForce() {
        Tuning tuning = current();
        return tuning == null ? production() : tuning;
    }

    static @Nullable Tuning current() {
        Supplier<@Nullable Tuning> supplier = source;
        return supplier == null ? null : supplier.get();
    }

    Ablation ablation() {
        return ablation;
    }

    long valueOf(Threshold threshold) {
        Long known = values.get(threshold); // unlike computeIfAbsent, never locks
        return known != null ? known : values.computeIfAbsent(threshold, this::draw);
    }

    /** Returns the values that differ from production, of the thresholds that were set or have been read so far. */
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(" ").setEmptyValue("production thresholds");
        values.entrySet().stream()
                .filter(entry -> entry.getValue() != entry.getKey().range().production())
                .map(entry -> entry.getKey().name() + "=" + entry.getValue())
                .sorted()
                .forEach(text::add);
        return text.toString();
    }
}
