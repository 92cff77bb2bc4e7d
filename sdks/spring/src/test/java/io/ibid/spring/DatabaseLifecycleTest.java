package io.ibid.spring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ibid.Ditto;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

final class DatabaseLifecycleTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(DatabaseLifecycle.class);
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    private String address;

    @TempDir
    private Path folder;

    record LastWriter(Ditto ditto) {
        @PreDestroy
        void write() {
            ditto.store.execute("INSERT INTO notes DOCUMENTS ({'text': 'blocking'})");
            var unused = ditto.getStore().execute("INSERT INTO notes DOCUMENTS ({'text': 'submitted'})");
        }
    }

    @BeforeEach
    void prepare() throws IOException {
        address = "127.0.0.1:" + FreePort.choose();
        warnings.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(warnings);
    }

    @AfterEach
    void restoreLogger() {
        logger.detachAppender(warnings);
        logger.setLevel(null);
    }

    private ApplicationContextRunner app(String name, String... properties) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(IbidAutoConfiguration.class))
                .withPropertyValues(
                        "ibid.database=notes",
                        "ibid.directory=" + folder.resolve(name),
                        "ibid.sync.shutdown-timeout=120")
                .withPropertyValues(properties);
    }

    private ApplicationContextRunner receiver() {
        return app("receiver", "ibid.peers.listen=" + address, "ibid.subscriptions=SELECT * FROM notes");
    }

    private ApplicationContextRunner sender() {
        return app("sender", "ibid.peers.connect=" + address).withBean(LastWriter.class);
    }

    private ApplicationContextRunner offline() {
        return app("offline", "ibid.server.url=http://" + address, "ibid.login.token=t")
                .withBean(LastWriter.class);
    }

    private void assertDeliveredTo(ApplicationContext receiver) {
        assertThat(receiver.getBean(Ditto.class)
                        .store
                        .execute("SELECT * FROM notes")
                        .getItems())
                .hasSize(2);
        assertThat(warnings.list).isEmpty();
    }

    @Test
    void the_writes_of_a_destroyed_bean_are_delivered() {
        receiver().run(receiver -> {
            sender().run(sender -> assertThat(sender).hasNotFailed());
            assertDeliveredTo(receiver);
        });
    }

    record LookingWriter(ObjectProvider<Ditto> database) {
        @PreDestroy
        void write() {
            new LastWriter(database.getObject()).write();
        }
    }

    @Test
    void the_writes_of_a_destroyed_bean_that_looks_the_database_up_are_delivered() {
        receiver().run(receiver -> {
            app("sender", "ibid.peers.connect=" + address)
                    .withBean(LookingWriter.class)
                    .run(sender -> assertThat(sender).hasNotFailed());
            assertDeliveredTo(receiver);
        });
    }

    @Test
    void a_shutdown_reaches_a_peer_that_has_just_returned() {
        sender().run(sender -> {
            Wait.until(() -> !new DatabaseReadings(sender.getBean(Ditto.class)).mayDeliver());
            receiver().run(receiver -> {
                sender.close();
                assertDeliveredTo(receiver);
            });
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "logged out", "paused", "never started"})
    void one_warning_counts_the_writes_of_a_destroyed_bean(String state) {
        offline()
                .withPropertyValues("ibid.sync.auto-start=" + !state.equals("never started"))
                .run(context -> {
                    switch (state) {
                        case "logged out" ->
                            context.getBean(Ditto.class).getAuth().logout();
                        case "paused" -> context.pause();
                        default -> {}
                    }
                });
        assertThat(warnings.list).singleElement().asString().contains("undelivered changes: 2.");
    }

    @Test
    void a_temporary_database_closes_without_a_warning() {
        offline()
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(
                                TestSandbox.class,
                                () -> new TestSandbox(
                                        new TestProperties(context.getEnvironment(), List.of()),
                                        context.getBeanFactory())))
                .withPropertyValues("ibid.directory=", "ibid.sync.auto-start=false", "ibid.login.token=${UNSET}")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(warnings.list).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sync_resumes_after_a_pause_only_if_it_was_active(boolean isActive) {
        app("paused", "ibid.sync.auto-start=" + isActive).run(context -> {
            context.pause();
            assertThat(context.getBean(Ditto.class).sync.isActive()).isFalse();
            context.restart();
            assertThat(context.getBean(Ditto.class).sync.isActive()).isEqualTo(isActive);
        });
    }

    @Test
    void a_directory_in_use_gets_a_failure_analysis() {
        app("same")
                .run(first -> app("same")
                        .run(second -> assertThat(new OpenFailureAnalyzer()
                                        .analyze(second.getStartupFailure())
                                        .getDescription())
                                .contains("is in use")));
    }
}
