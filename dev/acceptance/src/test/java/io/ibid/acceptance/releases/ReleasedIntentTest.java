package io.ibid.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ibid.simulation.intent.IntentFeature;
import io.ibid.simulation.intent.IntentRun;
import io.ibid.simulation.intent.ReleaseLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Runs the oracle of intent with 0.5.0 on one device, and with 0.5.0 or 0.6.0 on all peers to find their known losses. */
@Tag("long")
class ReleasedIntentTest {
    private static final Logger SYNC_LOG = (Logger) LoggerFactory.getLogger("io.ibid.core.sync");

    private static ReleaseLoader release;
    private static ReleaseLoader laterRelease;

    @BeforeAll
    static void load(@TempDir Path folder) throws Exception {
        SYNC_LOG.setLevel(Level.ERROR); // each broken link warns
        release = new ReleaseLoader(ReleasedBuild.V0_5_0.classPath(folder));
        laterRelease = new ReleaseLoader(ReleasedBuild.V0_6_0.classPath(folder));
    }

    @AfterAll
    static void unload() throws IOException {
        SYNC_LOG.setLevel(null);
        if (release != null) {
            release.close();
        }
        if (laterRelease != null) {
            laterRelease.close();
        }
    }

    static LongStream seeds() {
        Long seed = Long.getLong("ibid.seed");
        return seed != null ? LongStream.of(seed) : LongStream.range(800, 1_200);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void no_work_is_lost_beside_a_device_of_the_release(long seed) {
        Set<IntentFeature> features = IntentFeature.of(seed);
        features.remove(IntentFeature.APPS_WITHOUT_SCHEMA); // that run has no device of the release
        features.add(IntentFeature.DECLARED_CREATIONS);
        IntentRun.verify(seed, features, release);
    }

    @Test
    void the_release_discards_counts() {
        assertFinds("counter: .*");
    }

    @Test
    void the_release_loses_lines_when_a_form_is_saved() {
        assertFinds("list: .* is MISSING.*", IntentFeature.FORMS, IntentFeature.UPSERTS);
    }

    @Test
    void the_release_does_not_warn_a_server_without_the_schema() {
        assertFinds("split write: server .* but \\[]", IntentFeature.SERVER_WITHOUT_SCHEMA);
    }

    @Test
    void the_release_drops_the_hidden_values_of_an_array() {
        assertFinds("array: .*", IntentFeature.ARRAYS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            APPS_WITHOUT_SCHEMA | counter: guests .*
            DELETIONS           | deletion: .* of a deleted order
            LOGOUTS             | logout: .* writes after a logout
            FORMS               | siblings: note has .*
            RACES               | arrival: siblings of .*
            """)
    void the_later_release_loses_work_under_its_default_settings(IntentFeature feature, String pattern) {
        assertFinds(laterRelease, pattern, feature);
    }

    private static void assertFinds(String pattern, IntentFeature... chosen) {
        assertFinds(release, pattern, chosen);
    }

    private static void assertFinds(ReleaseLoader code, String pattern, IntentFeature... chosen) {
        Set<IntentFeature> features = EnumSet.of(IntentFeature.RELEASE_EVERYWHERE, chosen);
        assertThat(LongStream.range(0, 40)
                        .boxed()
                        .flatMap(seed -> IntentRun.play(seed, features, code).stream())
                        .map(Throwable::getMessage))
                .anyMatch(message -> message.matches(pattern));
    }
}
