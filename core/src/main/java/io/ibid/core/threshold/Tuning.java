package io.ibid.core.threshold;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Other values for thresholds and an {@link Ablation}, for tests and the simulator. Immutable, apart from its coverage.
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

    private final Map<Threshold, Long> overrides;
    private final Ablation ablation;
    private final ThresholdCoverage coverage;

    /** The time during which a tuning is in force. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    private Tuning(Map<Threshold, Long> overrides, Ablation ablation, ThresholdCoverage coverage) {
        this.ablation = ablation;
        this.overrides = overrides;
        this.coverage = coverage;
    }

    /** All thresholds of all areas. */
    public static List<Threshold> allThresholds() {
        List<Threshold> all = new ArrayList<>();
        all.addAll(List.of(ChannelThreshold.values()));
        all.addAll(List.of(ChooserThreshold.values()));
        all.addAll(List.of(DiagnosisThreshold.values()));
        all.addAll(List.of(DiscoveryThreshold.values()));
        all.addAll(List.of(DiskThreshold.values()));
        all.addAll(List.of(ObjectThreshold.values()));
        all.addAll(List.of(FeedThreshold.values()));
        all.addAll(List.of(ForwardingThreshold.values()));
        all.addAll(List.of(OperationsThreshold.values()));
        all.addAll(List.of(ListenerThreshold.values()));
        all.addAll(List.of(LoginThreshold.values()));
        all.addAll(List.of(QueryThreshold.values()));
        all.addAll(List.of(RelayThreshold.values()));
        all.addAll(List.of(ReplicationThreshold.values()));
        all.addAll(List.of(RouteThreshold.values()));
        all.addAll(List.of(SdkThreshold.values()));
        all.addAll(List.of(ServerThreshold.values()));
        all.addAll(List.of(StoreThreshold.values()));
        all.addAll(List.of(SyncThreshold.values()));
        all.addAll(List.of(TransferThreshold.values()));
        all.addAll(List.of(TransportThreshold.values()));
        return all;
    }

    /** The values of production. Inside the scope of another tuning it reports to that one's coverage, so a test can reuse other tests. */
    public static Tuning production() {
        Tuning outer = current();
        return new Tuning(
                new ConcurrentHashMap<>(), Ablation.NONE, outer == null ? new ThresholdCoverage() : outer.coverage);
    }

    /**
     * Tiny values for a quarter, a half, three quarters or all of the tunable thresholds, as the seed says: one tiny threshold can hide
     * the path behind another. A value depends on the seed and the threshold's name alone, so a new threshold changes no other draw.
     */
    public static Tuning tiny(long seed) {
        Tuning tuning = production();
        int quarters = 1 + Math.floorMod(mix(seed), 4);
        for (Threshold threshold : allThresholds()) {
            Threshold.Range range = threshold.range();
            long draw = mix(mix(seed) + threshold.name().hashCode());
            if (range.tinyMin() < range.production() && Math.floorMod(draw, 4) < quarters) {
                long choices = range.tinyMax() - range.tinyMin() + 1;
                tuning.overrides.put(threshold, range.tinyMin() + Math.floorMod(mix(draw), choices));
            }
        }
        return tuning;
    }

    /** Spreads the bits of a number. The core may not use the JDK's random generators. */
    private static long mix(long number) {
        long bits = (number + 1) * 0x9e3779b97f4a7c15L;
        bits = (bits ^ (bits >>> 32)) * 0xd6e8feb86659fd93L;
        return bits ^ (bits >>> 32);
    }

    /** The same tuning with one value set. */
    public Tuning with(Threshold threshold, long value) {
        Tuning changed = new Tuning(new ConcurrentHashMap<>(overrides), ablation, coverage);
        changed.overrides.put(threshold, value);
        return changed;
    }

    /** The same values, with this rule removed and no other. */
    public Tuning with(Ablation other) {
        return new Tuning(overrides, other, coverage);
    }

    /** The same values, with the comparisons reported to another coverage. */
    public Tuning recordingTo(ThresholdCoverage other) {
        return new Tuning(overrides, ablation, other);
    }

    public ThresholdCoverage coverage() {
        return coverage;
    }

    /** Puts this tuning in force for all threads of the process. Open databases inside the scope, and close them before it ends. */
    public Scope install() {
        return install(() -> this);
    }

    /** Lets a supplier choose the tuning for each comparison, null for production. The simulator has one tuning for each thread. */
    public static Scope install(Supplier<@Nullable Tuning> supplier) {
        Supplier<@Nullable Tuning> previous = source;
        source = supplier;
        return () -> source = previous;
    }

    /** The tuning that this thread reads, or that of production. */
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
        Long value = overrides.get(threshold);
        return value == null ? threshold.range().production() : value;
    }

    /** The values that differ from production. */
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(" ").setEmptyValue("production thresholds");
        for (Threshold threshold : allThresholds()) {
            if (overrides.containsKey(threshold)) {
                text.add(threshold.name() + "=" + valueOf(threshold));
            }
        }
        return text.toString();
    }
}
