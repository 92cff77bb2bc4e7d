package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.simulation.intent.IntentFeature;
import io.ibid.simulation.intent.IntentRun;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the oracle of intent with a device that imitates 0.5.0. {@code ReleasedIntentTest} has the real release. */
@Tag("slow")
class IntentRunTest {
    @BeforeAll
    static void be_quiet() {
        SessionFixture.be_quiet();
    }

    /** Each seed is played twice. The few default ones have each optional feature both on and off. */
    static LongStream seeds() {
        Long seed = Long.getLong("ibid.seed");
        if (seed != null) {
            return LongStream.of(seed);
        }
        return Boolean.getBoolean("ibid.long") ? LongStream.range(0, 400) : LongStream.of(0, 7, 10, 11, 13, 14);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void no_statement_loses_the_work_of_a_user(long seed) {
        IntentRun.verify(seed, IntentFeature.of(seed), null);
    }

    @Test
    void saving_forms_with_an_upsert_fails_in_the_same_way_each_time() {
        assertThat(violationOfUpserts()).isPresent().isEqualTo(violationOfUpserts());
    }

    private static Optional<String> violationOfUpserts() {
        return IntentRun.play(0, Set.of(IntentFeature.FORMS, IntentFeature.UPSERTS), null)
                .map(Throwable::getMessage)
                .filter(message -> message.contains("meant"));
    }
}
