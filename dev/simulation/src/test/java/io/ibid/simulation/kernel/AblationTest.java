package io.ibid.simulation.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Ablation;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the oracle: the random histories must detect the removal of any rule of the kernel. */
class AblationTest {

    @Test
    void every_switch_of_the_kernel_has_a_pinned_history() {
        assertThat(Arrays.stream(PinnedHistory.values()).map(history -> history.rule))
                .containsExactlyInAnyOrderElementsOf(Histories.rules());
    }

    @ParameterizedTest
    @EnumSource
    void a_pinned_history_fails_only_without_its_rule(PinnedHistory history) {
        assertThat(history.play(Ablation.NONE).violations).isEmpty();
        assertThat(history.play(history.rule).violations).isNotEmpty();
    }

    @ParameterizedTest
    @MethodSource("io.ibid.simulation.kernel.Histories#rules")
    @Tag("slow")
    void random_histories_find_out_that_a_rule_is_missing(Ablation rule) {
        assertThat(Histories.violation(0, 1_000, rule)).isNotNull();
    }
}
