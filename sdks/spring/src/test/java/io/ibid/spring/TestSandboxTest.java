package io.ibid.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.util.function.ThrowingFunction;

/** Drives the contexts of test classes as Spring does. The file real-data.properties names a folder, a server and a peer. */
final class TestSandboxTest {
    private static final String REAL = "spring.config.name=real-data";

    @TempDir
    private static Path folder;

    private static ServerSocket server;

    @BeforeAll
    static void listen() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @AfterAll
    static void stopListening() throws IOException {
        server.close();
    }

    private static String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    private static Path realFolder() {
        return folder.resolve("real");
    }

    private static Ditto openReal() {
        return open(realFolder());
    }

    private static Ditto open(Path directory) {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("notes")
                .persistenceDirectory(directory)
                .serverConnect(url())
                .build());
        ditto.auth.setExpirationHandler(
                (database, left) -> database.auth.login("t", "p").thenRun(() -> {}));
        ditto.sync.start();
        return ditto;
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {}

    @Configuration(proxyBeanMethods = false)
    static class Customizing {
        @Bean
        DittoConfigCustomizer realData() {
            return config -> config.persistenceDirectory(realFolder()).serverConnect(url());
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Opening {
        @Bean
        Ditto ditto() {
            return openReal();
        }
    }

    @TestConfiguration(proxyBeanMethods = false)
    static class OpeningForTest {
        @Bean
        Ditto ditto() {
            return openReal();
        }
    }

    /** Opens its database only when it is asked to. */
    static class LazyService {
        Ditto open() {
            return openReal();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OpeningLate {
        @Bean
        AtomicReference<Ditto> opened() {
            return new AtomicReference<>();
        }

        @Bean
        ApplicationRunner runner(AtomicReference<Ditto> opened) {
            return arguments -> opened.set(openReal());
        }
    }

    @SpringBootTest(classes = OpeningLate.class)
    static final class WithRunner {}

    @SpringBootTest(classes = LazyService.class)
    static final class WithService {}

    abstract static class Placeholders {
        @DynamicPropertySource
        static void resolve(DynamicPropertyRegistry properties) {
            properties.add("real.folder", () -> realFolder().toString());
            properties.add("real.port", server::getLocalPort);
        }
    }

    @SpringBootTest(classes = App.class, properties = REAL)
    static final class Bare extends Placeholders {}

    @SpringBootTest(
            classes = {App.class, Customizing.class},
            properties = "ibid.database=notes")
    static final class Customized {}

    @SpringBootTest(classes = {App.class, Opening.class})
    static final class OwnBean {}

    @SpringBootTest(
            classes = App.class,
            properties = {REAL, "ibid.server.url=http://127.0.0.1:${real.port}"})
    static final class OwnServerButRealPeer extends Placeholders {}

    @SpringBootTest(
            classes = App.class,
            properties = {REAL, "ibid.login.token=t", "ibid.sync.auto-start=true"})
    static final class Asking extends Placeholders {}

    @SpringBootTest(classes = App.class, properties = REAL)
    @ActiveProfiles("staging")
    static final class AskingByProfile extends Placeholders {}

    @SpringBootTest(classes = App.class, properties = REAL)
    @TestPropertySource("classpath:real-data-staging.properties")
    static final class AskingByFile extends Placeholders {}

    @SpringBootTest(
            classes = App.class,
            properties = {REAL, "ibid.login.token=t", "ibid.peers.connect="})
    static final class OwnServer extends Placeholders {
        @DynamicPropertySource
        static void name(DynamicPropertyRegistry properties) {
            properties.add("ibid.server.url", TestSandboxTest::url);
        }
    }

    @SpringBootTest(
            classes = App.class,
            properties = {REAL, "ibid.directory=${real.folder}-own"})
    static final class OwnDirectory extends Placeholders {}

    @SpringBootTest(classes = {App.class, OpeningForTest.class})
    static final class OwnConfiguration {}

    private static void run(Class<?> tests, Consumer<Ditto> test) {
        TestContextManager manager = new TestContextManager(tests);
        try {
            test.accept(manager.getTestContext().getApplicationContext().getBean(Ditto.class));
        } finally {
            manager.getTestContext().markApplicationContextDirty(null);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Bare.class, Customized.class, OwnBean.class, OwnServerButRealPeer.class})
    void a_test_reaches_no_real_data(Class<?> tests) {
        run(tests, ditto -> {
            ditto.sync.start();

            assertThat(ditto.sync.isActive()).isFalse();
            assertThat(ditto.auth.login("t", "p").toCompletableFuture().join().exception())
                    .hasMessageContaining("ibid.sync.auto-start=true");
            assertThat(ditto.getAbsolutePersistenceDirectory()).contains("ibid-test-");
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Asking.class, AskingByProfile.class, AskingByFile.class, OwnServer.class})
    void a_test_that_asks_for_sync_keeps_its_temporary_directory(Class<?> tests) {
        run(tests, ditto -> {
            assertThat(ditto.sync.isActive()).isTrue();
            assertThat(ditto.getAbsolutePersistenceDirectory()).contains("ibid-test-");
        });
    }

    @Test
    void a_test_that_names_a_directory_stays_offline() {
        run(OwnDirectory.class, ditto -> {
            assertThat(ditto.sync.isActive()).isFalse();
            assertThat(ditto.getAbsolutePersistenceDirectory()).endsWith("real-own");
        });
    }

    @Test
    void a_test_configuration_opens_what_it_names() {
        run(OwnConfiguration.class, ditto -> {
            assertThat(ditto.sync.isActive()).isTrue();
            assertThat(ditto.getAbsolutePersistenceDirectory()).endsWith("real");
        });
    }

    @Test
    void an_application_that_opens_its_database_again_stays_away_from_real_data() {
        run(OwnBean.class, ditto -> {
            ditto.close();
            try (Ditto again =
                    CompletableFuture.supplyAsync(TestSandboxTest::openReal).join()) {
                assertThat(again.sync.isActive()).isFalse();
                assertThat(again.getAbsolutePersistenceDirectory()).isEqualTo(ditto.getAbsolutePersistenceDirectory());
            }
        });
    }

    /** Returns whether a database that is opened beside a test's context reaches the real folder or server. */
    private static boolean reachesRealData(Class<?> tests, ThrowingFunction<TestContextManager, Ditto> opening) {
        TestContextManager manager = new TestContextManager(tests);
        manager.getTestContext().getApplicationContext();
        try (Ditto ditto = opening.apply(manager)) {
            return ditto.sync.isActive()
                    || ditto.getAbsolutePersistenceDirectory().endsWith("real");
        } finally {
            manager.getTestContext().markApplicationContextDirty(null);
        }
    }

    private static <T> T bean(TestContextManager manager, Class<T> type) {
        return manager.getTestContext().getApplicationContext().getBean(type);
    }

    @Test
    void a_runner_reaches_no_real_data() {
        assertThat(reachesRealData(WithRunner.class, manager ->
                        (Ditto) bean(manager, AtomicReference.class).get()))
                .isFalse();
    }

    @Test
    void a_service_that_a_test_calls_reaches_no_real_data() {
        assertThat(reachesRealData(WithService.class, manager -> {
                    manager.beforeTestClass();
                    try {
                        return bean(manager, LazyService.class).open();
                    } finally {
                        manager.afterTestClass();
                    }
                }))
                .isFalse();
    }

    @Test
    void a_service_on_its_own_thread_reaches_no_real_data() {
        assertThat(reachesRealData(
                        WithService.class,
                        manager -> CompletableFuture.supplyAsync(
                                        bean(manager, LazyService.class)::open, task -> new Thread(task).start())
                                .join()))
                .isFalse();
    }

    @Test
    void a_plain_test_opens_what_it_names_beside_a_cached_context() {
        assertThat(reachesRealData(WithService.class, manager -> new LazyService().open()))
                .isTrue();
    }

    @Test
    void a_test_method_opens_what_it_names() {
        run(Bare.class, ditto -> {
            try (Ditto own = open(folder.resolve("other"))) {
                assertThat(own.sync.isActive()).isTrue();
                assertThat(own.getAbsolutePersistenceDirectory()).endsWith("other");
            }
        });
    }
}
