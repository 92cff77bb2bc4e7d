package io.ibid.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs the nested classes with a launcher of their own, to see what they leave behind. */
final class TempDatabaseTest {
    private static final String IS_LAUNCHED = "io.ibid.junit.TempDatabaseTest#isLaunched";
    private static final String PARALLEL = "junit.jupiter.execution.parallel.";
    private static final Set<Ditto> OPENED = ConcurrentHashMap.newKeySet();

    static boolean isLaunched(ExtensionContext context) {
        return context.getConfigurationParameter("launched").isPresent();
    }

    private static List<String> failures(Class<?> tests) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(tests))
                                .configurationParameters(Map.of(
                                        "junit.jupiter.extensions.store.close.autocloseable.enabled",
                                        "false",
                                        "launched",
                                        "true",
                                        PARALLEL + "enabled",
                                        "true",
                                        PARALLEL + "mode.default",
                                        "concurrent"))
                                .build(),
                        listener);
        return listener.getSummary().getFailures().stream()
                .map(failure -> failure.getException().getMessage())
                .toList();
    }

    @EnabledIf(IS_LAUNCHED)
    static final class Parallel {
        @TempDatabase
        static Ditto shared;

        @TempDatabase(schemaFile = "src/test/resources/notes.dql", subscriptions = "SELECT * FROM notes")
        SyncedPair pair;

        @RepeatedTest(3)
        void sees_only_its_own_note(@TempDatabase(schema = "COLLECTION notes (n INTEGER)") Ditto own) {
            OPENED.addAll(List.of(shared, own, pair.first(), pair.second()));
            String add = "INSERT INTO notes DOCUMENTS ({'text': 'milk'})";
            assertThatThrownBy(() -> own.store.execute(add)).hasMessageContaining("text is not declared");
            pair.first().store.execute(add);
            pair.awaitSync();
            assertThat(pair.second().store.execute("SELECT * FROM notes").getItems())
                    .hasSize(1);
        }
    }

    @Test
    void parallel_tests_each_get_a_temporary_database() {
        assertThat(failures(Parallel.class)).isEmpty();
        assertThat(OPENED).hasSize(10).allSatisfy(ditto -> {
            assertThat(ditto.isClosed()).isTrue();
            assertThat(Path.of(ditto.getAbsolutePersistenceDirectory())).doesNotExist();
        });
    }

    @EnabledIf(IS_LAUNCHED)
    static final class Mistakes {
        @Test
        void wrong_type(@TempDatabase String text) {}

        @Test
        void two_schemas(@TempDatabase(schema = "a", schemaFile = "b") Ditto ditto) {}

        @Test
        void file_as_text(@TempDatabase(schema = "notes.dql") Ditto ditto) {}

        @Test
        void absent_file(@TempDatabase(schemaFile = "classpath:absent.dql") Ditto ditto) {}

        @Test
        void other_encoding(@TempDatabase(schemaFile = "classpath:io/ibid/junit/TempDatabase.class") Ditto ditto) {}

        @Test
        void invalid_schema(@TempDatabase(schema = "COLLECTION notes (text STRNG)") Ditto ditto) {}
    }

    @Test
    void a_mistake_is_named() {
        assertThat(failures(Mistakes.class))
                .hasSize(6)
                .asString()
                .contains(
                        "not java.lang.String",
                        "both schema and schemaFile",
                        "classpath:absent.dql",
                        "as UTF-8",
                        "STRNG",
                        "write schemaFile");
    }
}
