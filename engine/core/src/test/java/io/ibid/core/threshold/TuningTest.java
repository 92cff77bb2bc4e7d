package io.ibid.core.threshold;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TuningTest {
    private record Sample(String name, Threshold.Range range) implements Threshold {}

    private static final Threshold ROWS = new Sample("ROWS", Threshold.Range.tunable(100, 1, 4));

    @Test
    void a_tuning_holds_until_its_scope_ends() {
        try (Tuning.Scope scope = Tuning.production().with(ROWS, 3).install()) {
            assertThat(ROWS.isExceededBy(3)).isFalse();
            assertThat(ROWS.isReachedBy(3)).isTrue();
            assertThat(ROWS.cap(4)).isEqualTo(3);
        }
        assertThat(ROWS.value()).isEqualTo(100);
    }

    @Test
    void the_coverage_names_the_side_that_was_never_reached() {
        ThresholdCoverage coverage = new ThresholdCoverage();
        try (Tuning.Scope scope = Tuning.production().recordingTo(coverage).install()) {
            assertThat(ROWS.value()).isEqualTo(100);
            assertThat(coverage.gaps(ROWS)).containsExactly("ROWS was never asked");
            assertThat(ROWS.isExceededBy(101)).isTrue();
            assertThat(coverage.gaps(ROWS)).containsExactly("ROWS was always crossed");
            assertThat(ROWS.isExceededBy(100)).isFalse();
        }
        assertThat(coverage.gaps(ROWS)).isEmpty();
    }

    @Test
    void a_seed_always_draws_the_same_values_from_the_tiny_ranges() {
        for (long seed = 0; seed < 50; seed++) {
            Tuning tuning = Tuning.tiny(seed);

            for (Threshold threshold : SyncThreshold.values()) {
                Threshold.Range range = threshold.range();
                assertThat(tuning.valueOf(threshold))
                        .as(threshold.name())
                        .isEqualTo(Tuning.tiny(seed).valueOf(threshold))
                        .matches(value ->
                                value == range.production() || value >= range.tinyMin() && value <= range.tinyMax());
            }
        }
    }

    @Test
    void a_tuning_prints_the_tiny_values_that_were_read() {
        Tuning tuning = Tuning.tiny(1).with(ROWS, 3);
        assertThat(tuning).hasToString("ROWS=3");
        Arrays.stream(SyncThreshold.values()).forEach(tuning::valueOf);
        assertThat(tuning.toString().split(" "))
                .contains("ROWS=3")
                .hasSizeGreaterThan(1)
                .isSorted();
    }

    @Test
    void the_groups_of_an_enum_divide_it_without_a_gap() {
        assertThat(Stream.of(
                                ThresholdGroup.SYNC,
                                ThresholdGroup.RELAY,
                                ThresholdGroup.PERMIT,
                                ThresholdGroup.DIAGNOSIS,
                                ThresholdGroup.MEMBERSHIP)
                        .flatMap(group -> Arrays.stream(group.members())))
                .containsExactly(SyncThreshold.values());
        assertThat(ThresholdGroup.values())
                .allSatisfy(group ->
                        assertThat(group.members()).isNotEmpty().hasOnlyElementsOfType(group.members()[0].getClass()));
    }
}
