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

/** Runs the oracle of intent. {@code ReleasedIntentTest} shows that it finds the losses of a release. */
@Tag("slow")
class IntentRunTest {
    /** The races play a seed twice. These few seeds have each optional feature both on and off. */
    private static final Set<Long> REPLAYED_BY_DEFAULT = Set.of(0L, 7L, 10L, 11L, 13L, 14L);

    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    static LongStream seeds() {
        Long seed = Long.getLong("ibid.seed");
        return seed != null ? LongStream.of(seed) : LongStream.range(0, Boolean.getBoolean("ibid.long") ? 800 : 16);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void no_statement_loses_the_work_of_a_user(long seed) {
        Set<IntentFeature> features = IntentFeature.of(seed);
        boolean isDefaultRun = !Boolean.getBoolean("ibid.long") && Long.getLong("ibid.seed") == null;
        if (isDefaultRun && !REPLAYED_BY_DEFAULT.contains(seed)) {
            features.remove(IntentFeature.RACES);
        }
        IntentRun.verify(seed, features, null);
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
