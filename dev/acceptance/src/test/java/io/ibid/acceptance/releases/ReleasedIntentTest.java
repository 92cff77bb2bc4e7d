package io.ibid.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ibid.simulation.intent.IntentFeature;
import io.ibid.simulation.intent.IntentRun;
import io.ibid.simulation.intent.ReleaseLoader;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Runs the oracle of intent with 0.6.0 on all peers, to find its known losses. */
@Tag("long")
class ReleasedIntentTest {
    private static final Logger SYNC_LOG = (Logger) LoggerFactory.getLogger("io.ibid.core.sync");

    private static ReleaseLoader release;

    @BeforeAll
    static void load() throws Exception {
        SYNC_LOG.setLevel(Level.ERROR); // each broken link warns
        release = new ReleaseLoader(ReleasedBuild.V0_6_0.classPath());
    }

    @AfterAll
    static void unload() throws IOException {
        SYNC_LOG.setLevel(null);
        if (release != null) {
            release.close();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            APPS_WITHOUT_SCHEMA | counter: guests .*
            DELETIONS           | deletion: .* of a deleted order
            LOGOUTS             | logout: .* writes after a logout
            FORMS               | siblings: note has .*
            RACES               | arrival: siblings of .*
            """)
    void the_release_loses_work_under_its_default_settings(IntentFeature feature, String pattern) {
        Set<IntentFeature> features = EnumSet.of(IntentFeature.RELEASE_EVERYWHERE, feature);
        assertThat(LongStream.range(0, 40)
                        .boxed()
                        .flatMap(seed -> IntentRun.play(seed, features, release).stream())
                        .map(Throwable::getMessage))
                .anyMatch(message -> message.matches(pattern));
    }
}
