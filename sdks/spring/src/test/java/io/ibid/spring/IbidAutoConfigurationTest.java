package io.ibid.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticator;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoFactory;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class IbidAutoConfigurationTest {
    private static final String ADD = "INSERT INTO notes DOCUMENTS ({'text': 'milk'})";

    @TempDir
    private Path folder;

    private static ApplicationContextRunner bare() {
        return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(IbidAutoConfiguration.class));
    }

    private ApplicationContextRunner app(String... properties) {
        return bare().withPropertyValues("ibid.database=notes", "ibid.directory=" + folder.resolve("app"))
                .withPropertyValues(Stream.of(properties)
                        .map(property -> "ibid." + property)
                        .toArray(String[]::new));
    }

    private static String absentServer() throws IOException {
        return "server.url=http://127.0.0.1:" + FreePort.choose();
    }

    private static Health health(ApplicationContext context) {
        return context.getBean(HealthIndicator.class).health();
    }

    @Test
    void the_properties_apply_without_the_optional_libraries() {
        DittoEncryptionKey key = DittoEncryptionKey.raw(new byte[32]);
        app(
                        "schema=classpath:notes.dql",
                        "subscriptions=SELECT * FROM notes WHERE text IN ('a', 'b')",
                        "settings.dql-strict-mode=true",
                        "settings.forbidden_writes=WARN",
                        "sync.auto-start=false")
                .withClassLoader(
                        new FilteredClassLoader("io.micrometer", "tools.jackson", "org.springframework.boot.health"))
                .withBean(DittoConfigCustomizer.class, () -> config -> config.encryptionKey(key))
                .run(context -> {
                    Ditto ditto = context.getBean(Ditto.class);
                    assertThat(context).doesNotHaveBean("ibidHealthIndicator").doesNotHaveBean("ibidMetrics");
                    assertThat(ditto.sync.subscriptions).hasSize(1);
                    assertThat(ditto.sync.isActive()).isFalse();
                    assertThat(ditto.getConfig().getEncryptionKey()).isEqualTo(key);
                    assertThat(ditto.getConfig().getSystemParameters())
                            .containsEntry("dql_strict_mode", true)
                            .containsEntry("forbidden_writes", "WARN");
                    assertThatThrownBy(() -> ditto.store.execute("SELECT txt FROM notes"))
                            .hasMessageContaining("txt is not declared");
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            database=                           | ibid.database is not set
            directory=${UNSET}/data             | ibid.directory refers to ${UNSET}
            SERVER;login.token=${UNSET}         | ibid.login.token refers to ${UNSET}
            databse=notes                       | [ibid.databse] were left unbound
            server.uri=x                        | [ibid.server.uri] were left unbound
            server=x                            | ibid.server
            settings.dql-strict-mod=true        | did you mean 'dql_strict_mode'
            login.token=t                       | ibid.login needs ibid.server.url
            SERVER                              | needs ibid.login.token, or
            SERVER;login.provider=p             | ibid.login.provider needs
            SERVER;peers.shared-key=k           | are both set
            server.ca-file=ca.pem               | ibid.server.ca-file needs
            peers.discovery=true                | ibid.peers.discovery needs
            peers.listen=4040                   | takes HOST:PORT, not 4040
            schema=absent.dql                   | ibid.schema cannot be read
            schema=notes.dql;settings.schema=x  | are both set
            sync.shutdown-timeout=-1s           | must not be negative
            subscriptions=SELECT a FROM notes   | ibid.subscriptions cannot have
            """)
    void a_wrong_property_stops_the_start(String properties, String message) throws IOException {
        app(properties.replace("SERVER", absentServer()).split(";"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
        DittoFactory.deleteStore("notes", folder.resolve("app")); // fails if the database is still open
    }

    @Test
    void an_object_is_set_by_its_fields() {
        app(
                        "settings.user_collection_sync_scopes.myDrafts=LocalPeerOnly",
                        "settings.user-collection-sync-scopes.my_logs=BigPeerOnly",
                        "settings.dql.strict.mode=true")
                .run(context -> assertThat(
                                context.getBean(Ditto.class).getConfig().getSystemParameters())
                        .isEqualTo(Map.of(
                                "user_collection_sync_scopes",
                                Map.of("myDrafts", "LocalPeerOnly", "my_logs", "BigPeerOnly"),
                                "dql_strict_mode",
                                true)));
    }

    @Test
    void the_traffic_of_a_forgotten_peer_stays_counted() {
        PeerTraffic traffic = new PeerTraffic();

        assertThat(traffic.update(Map.of("a", 100L, "b", 50L))).isEqualTo(150);
        assertThat(traffic.update(Map.of("b", 60L))).isEqualTo(160);
        assertThat(traffic.update(Map.of("a", 5L, "b", 1L))).isEqualTo(166);
    }

    @Test
    void a_bean_may_log_in_instead_of_the_token() throws IOException {
        CompletableFuture<Void> called = new CompletableFuture<>();
        ApplicationContextRunner app = app(absentServer())
                .withBean(DittoAuthenticator.ExpirationHandler.class, () -> (ditto, timeLeft) -> {
                    called.complete(null);
                    return called;
                });
        app.run(context -> assertThat(called).succeedsWithin(Wait.LIMIT));
        app.withPropertyValues("ibid.login.token=t")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("would log in"));
    }

    @Test
    void a_schema_that_is_not_utf8_stops_the_start() throws IOException {
        Path schema = Files.writeString(folder.resolve("saved.dql"), "-- Genève", StandardCharsets.ISO_8859_1);
        app("schema=" + schema.toUri())
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("save it as UTF-8"));
    }

    @Test
    void an_own_database_gets_health_but_takes_no_properties() {
        ApplicationContextRunner app = bare().withBean(
                        Ditto.class,
                        () -> DittoFactory.create(new DittoConfig.Builder("own")
                                .persistenceDirectory(folder)
                                .build()));
        app.run(context -> assertThat(health(context).getDetails()).containsEntry("database", "own"));
        app.withPropertyValues("ibid.schema=notes.dql")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("own Ditto bean"));
    }

    @Test
    void an_offline_database_is_up_until_its_context_closes() throws IOException {
        app(absentServer(), "login.token=secret", "sync.shutdown-timeout=1h").run(context -> {
            context.getBean(Ditto.class).store.execute(ADD);
            MeterRegistry meters = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(meters);
            assertThat(health(context).getStatus()).isEqualTo(Status.UP);
            assertThat(health(context).getDetails())
                    .containsEntry("servers", 0L)
                    .containsEntry("waiting", 1L);
            assertThat(meters.get("ibid.undelivered")
                            .tags("state", "waiting", "database", "notes")
                            .gauge()
                            .value())
                    .isOne();
            assertThat(meters.getMeters())
                    .hasSize(9)
                    .allMatch(meter -> meter.measure().iterator().next().getValue() >= 0);
            assertThat(context.getBean(IbidProperties.class).toString()).doesNotContain("secret");

            HealthIndicator indicator = context.getBean(HealthIndicator.class);
            context.close();
            assertThat(indicator.health().getStatus()).isEqualTo(Status.DOWN);
            assertThat(meters.get("ibid.losses").gauge().value()).isNaN();
        });
    }

    @Test
    void a_database_whose_files_are_gone_is_down() {
        app().run(context -> {
            Files.move(folder.resolve("app"), folder.resolve("moved"));
            Wait.until(() -> {
                context.getBean(Ditto.class)
                        .getStore()
                        .execute(ADD)
                        .exceptionally(expected -> null)
                        .toCompletableFuture()
                        .join();
                return health(context).getStatus().equals(Status.DOWN);
            });
            assertThat(health(context).getDetails().get("findings")).asString().contains("storage_failed");
        });
    }

    @Test
    void a_shutdown_delivers_the_submitted_writes() throws IOException {
        String address = "127.0.0.1:" + FreePort.choose();
        app("peers.listen=" + address, "subscriptions[0]=SELECT * FROM notes").run(receiver -> {
            app("peers.connect=" + address, "directory=" + folder.resolve("sender"), "sync.shutdown-timeout=2m")
                    .run(sender -> {
                        for (int i = 0; i < 100; i++) {
                            var unused = sender.getBean(Ditto.class).getStore().execute(ADD);
                        }
                    });
            assertThat(receiver.getBean(Ditto.class)
                            .store
                            .execute("SELECT * FROM notes")
                            .getItems())
                    .hasSize(100);
        });
    }

    @Test
    void the_guide_and_the_metadata_describe_every_property() throws IOException {
        JsonNode properties = JsonMapper.shared()
                .readTree(new ClassPathResource("META-INF/spring-configuration-metadata.json").getContentAsByteArray())
                .get("properties");
        String guide = Files.readString(Checkout.ROOT.resolve("docs/guide/spring.md"));
        assertThat(properties.values()).hasSize(17).allSatisfy(property -> {
            assertThat(property.path("description").asString()).isNotBlank();
            assertThat(guide).contains("`" + property.get("name").asString());
        });
    }
}
