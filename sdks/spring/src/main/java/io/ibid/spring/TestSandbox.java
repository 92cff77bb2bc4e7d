package io.ibid.spring;

import io.ibid.peer.sdk.Sandbox;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.SimpleInstantiationStrategy;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.FileSystemUtils;

/**
 * Keeps the databases that the beans of a test's context open away from real data: each gets a temporary directory and
 * stays offline, unless the test asks otherwise. Spring creates this bean before the {@link FinalClosing}, and so deletes
 * the directories after the databases have closed.
 */
final class TestSandbox implements BeanFactoryPostProcessor, PriorityOrdered, Sandbox.Chooser, AutoCloseable {
    private static final String WHY_OFFLINE = "a test of Spring stays away from the application's server and peers."
            + " To reach them, write @SpringBootTest(properties = \"ibid.sync.auto-start=true\")";

    /** {@code SpringTestThreads} sets it. */
    static final ThreadLocal<Boolean> IS_IN_SPRING_TEST = ThreadLocal.withInitial(() -> false);

    private final TestProperties properties;
    private final ConfigurableListableBeanFactory beans;

    /** The threads that have created a bean. Any thread may create a lazy one. */
    private final Set<Thread> creators = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** The classes of the application's beans, with their superclasses. */
    private final Set<Class<?>> beanClasses = ConcurrentHashMap.newKeySet();

    /** By the configured directory and by its replacement. They also apply if the application opens or deletes it later. */
    private final Map<Path, Sandbox> sandboxes = new ConcurrentHashMap<>();

    private final Set<Path> temporary = ConcurrentHashMap.newKeySet();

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
                creators.add(Thread.currentThread());
                return null;
            }

            @Override
            public boolean postProcessAfterInstantiation(Object bean, String name) {
                // The instance of a test class passes here too, but has no definition.
                if (beans.containsBeanDefinition(name) && !isTestComponent(bean.getClass())) {
                    addBeanClass(bean.getClass());
                }
                return true;
            }
        });
        Sandbox.add(this);
    }

    private void addBeanClass(Class<?> bean) {
        for (Class<?> type = bean; type != null; type = type.getSuperclass()) {
            String name = type.getPackageName();
            if (!name.equals("io.ibid") && !name.startsWith("java.") && !name.startsWith("org.springframework.")) {
                beanClasses.add(type);
            }
        }
    }

    /** Leaves alone what the test opens itself: another directory in its methods, or any in a {@code TestConfiguration}. */
    @Override
    public @Nullable Sandbox choose(Path directory) {
        Sandbox known = sandboxes.get(directory);
        if (known != null || !(isCreatingBean() || isCalledByBean())) {
            return known;
        }
        Sandbox sandbox = isInTestConfiguration()
                ? new Sandbox(directory, null)
                : new Sandbox(
                        properties.asksForDirectory() ? directory : newDirectory(), allowsSync() ? null : WHY_OFFLINE);
        sandboxes.put(directory, sandbox);
        sandboxes.put(sandbox.directory(), sandbox);
        return sandbox;
    }

    boolean allowsSync() {
        return properties.asksForSync();
    }

    private boolean isCreatingBean() {
        return creators.contains(Thread.currentThread())
                && Arrays.stream(beans.getBeanDefinitionNames()).anyMatch(beans::isCurrentlyInCreation);
    }

    /** A runner, a listener or a service may open a database long after its creation, and on any thread. */
    private boolean isCalledByBean() {
        List<Class<?>> callers = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.<Class<?>>map(StackWalker.StackFrame::getDeclaringClass)
                        .toList());
        boolean isPlainTest = !IS_IN_SPRING_TEST.get()
                && hasCallerIn(callers, "org.junit.")
                && !hasCallerIn(callers, "org.springframework.test.");
        return !isPlainTest && callers.stream().anyMatch(this::isPartOfBean);
    }

    private boolean isPartOfBean(@Nullable Class<?> type) {
        return type != null && (beanClasses.contains(type) || isPartOfBean(type.getEnclosingClass()));
    }

    private static boolean hasCallerIn(List<Class<?>> callers, String prefix) {
        return callers.stream().anyMatch(caller -> caller.getName().startsWith(prefix));
    }

    private static boolean isInTestConfiguration() {
        Method factory = SimpleInstantiationStrategy.getCurrentlyInvokedFactoryMethod();
        return factory != null && isTestComponent(factory.getDeclaringClass());
    }

    private static boolean isTestComponent(Class<?> type) {
        return MergedAnnotations.from(ClassUtils.getUserClass(type))
                .isPresent("org.springframework.boot.test.context.TestComponent");
    }

    private Path newDirectory() {
        try {
            Path directory = Files.createTempDirectory("ibid-test-").toRealPath();
            temporary.add(directory);
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create the test's directory in java.io.tmpdir", e);
        }
    }

    /** Returns whether the database is deleted with this context. */
    boolean isTemporary(String directory) {
        return temporary.contains(Path.of(directory));
    }

    @Override
    public void close() throws IOException {
        Sandbox.remove(this);
        for (Path directory : temporary) {
            FileSystemUtils.deleteRecursively(directory);
        }
    }
}
