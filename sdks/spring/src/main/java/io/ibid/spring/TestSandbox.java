package io.ibid.spring;

import io.ibid.peer.sdk.Sandbox;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.SimpleInstantiationStrategy;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.FileSystemUtils;

/**
 * Keeps the databases that the beans of a test's context open away from real data: each gets a temporary directory and
 * stays offline, unless the test asks otherwise. Spring creates this bean before the {@link FinalClosing}, and so deletes
 * the directories after the databases have closed.
 */
final class TestSandbox implements BeanFactoryPostProcessor, PriorityOrdered, AutoCloseable {
    private static final String WHY_OFFLINE = "a test of Spring stays away from the application's server and peers."
            + " To reach them, write @SpringBootTest(properties = \"ibid.sync.auto-start=true\")";

    private final TestProperties properties;
    private final ConfigurableListableBeanFactory beans;

    /** The temporary directories, by the configured ones. */
    private final Map<Path, Path> directories = new HashMap<>();

    TestSandbox(TestProperties properties, ConfigurableListableBeanFactory beans) {
        this.properties = properties;
        this.beans = beans;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        factory.addBeanPostProcessor(new InstantiationAwareBeanPostProcessor() {
            @Override
            public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
                Sandbox.chooseWith(TestSandbox.this::choose); // any thread may create a lazy bean
                return null;
            }
        });
    }

    /** A database that the test opens itself, in its methods or in a {@code TestConfiguration}, has no sandbox. */
    private Sandbox choose() {
        if (Arrays.stream(beans.getBeanDefinitionNames()).noneMatch(beans::isCurrentlyInCreation)
                || isInTestConfiguration()) {
            return Sandbox.NONE;
        }
        return new Sandbox(
                properties.asksForDirectory() ? UnaryOperator.identity() : this::temporary,
                properties.asksForSync() ? null : WHY_OFFLINE);
    }

    private static boolean isInTestConfiguration() {
        Method factory = SimpleInstantiationStrategy.getCurrentlyInvokedFactoryMethod();
        return factory != null
                && MergedAnnotations.from(factory.getDeclaringClass())
                        .isPresent("org.springframework.boot.test.context.TestComponent");
    }

    private synchronized Path temporary(Path configured) {
        return directories.computeIfAbsent(configured, unused -> {
            try {
                return Files.createTempDirectory("ibid-test-").toAbsolutePath();
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot create the test's directory in java.io.tmpdir", e);
            }
        });
    }

    /** Returns whether the database is deleted with this context. */
    synchronized boolean isTemporary(String directory) {
        return directories.containsValue(Path.of(directory));
    }

    @Override
    public synchronized void close() throws IOException {
        for (Path directory : directories.values()) {
            FileSystemUtils.deleteRecursively(directory);
        }
    }
}
