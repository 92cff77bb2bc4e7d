package io.ibid.junit;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.transports.DittoTransportConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/** Injects the parameters and fields that have a {@link TempDatabase}. JUnit's store holds all state. */
final class TempDatabaseExtension implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(TempDatabase.class);
    private static final String CLASS_PATH = "classpath:";

    /** Otherwise the databases of a constructor would stay open until the end of the class. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IllegalAccessException {
        injectFields(context.getRequiredTestClass(), null, context);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IllegalAccessException {
        for (Object instance : context.getRequiredTestInstances().getAllInstances()) {
            injectFields(instance.getClass(), instance, context);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.isAnnotated(TempDatabase.class);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return create(
                parameter.getParameter().getType(),
                parameter.findAnnotation(TempDatabase.class).orElseThrow(),
                context);
    }

    /** @param instance null for the static fields */
    private static void injectFields(Class<?> type, @Nullable Object instance, ExtensionContext context)
            throws IllegalAccessException {
        Predicate<Field> isDue = field -> Modifier.isStatic(field.getModifiers()) == (instance == null);
        for (Field field : AnnotationSupport.findAnnotatedFields(type, TempDatabase.class, isDue)) {
            if (Modifier.isFinal(field.getModifiers())) {
                throw new ExtensionConfigurationException("@TempDatabase cannot set " + field + "; remove `final`");
            }
            TempDatabase options =
                    AnnotationSupport.findAnnotation(field, TempDatabase.class).orElseThrow();
            ReflectionSupport.makeAccessible(field).set(instance, create(field.getType(), options, context));
        }
    }

    private static Object create(Class<?> type, TempDatabase options, ExtensionContext context) {
        String id = "test-" + UUID.randomUUID();
        if (type == SyncedFleet.class) {
            return startFleet(id, options, context);
        }
        if (!options.permissionsFile().isEmpty()) {
            throw new ExtensionConfigurationException(
                    "@TempDatabase has a permissionsFile, which needs a server; use the type SyncedFleet");
        }
        DittoConfig.Builder config = new DittoConfig.Builder(id);
        if (type == Ditto.class) {
            return open(config, options, context);
        }
        if (type == SyncedPair.class) {
            return new SyncedPair(open(config, options, context), open(config, options, context));
        }
        throw new ExtensionConfigurationException(
                "@TempDatabase needs the type io.ibid.Ditto, SyncedPair or SyncedFleet, not " + type.getName());
    }

    private static SyncedFleet startFleet(String id, TempDatabase options, ExtensionContext context) {
        String file = options.permissionsFile();
        String permissions = file.isEmpty() ? null : read("permissionsFile", file, context);
        Path folder = newDirectory();
        afterwards(context, () -> deleteTree(folder));
        ChildServer server = new ChildServer(folder, id, schema(options, context), permissions);
        afterwards(context, server);
        server.awaitReady();
        return new SyncedFleet(
                server,
                url -> open(new DittoConfig.Builder(id).serverConnect(url), options, context),
                step -> afterwards(context, step));
    }

    private static void deleteTree(Path folder) throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static Ditto open(DittoConfig.Builder builder, TempDatabase options, ExtensionContext context) {
        Path directory = newDirectory();
        afterwards(context, () -> Files.deleteIfExists(directory)); // It stays empty if the database cannot open.
        DittoConfig config = builder.systemParameter("schema", schema(options, context))
                .persistenceDirectory(directory)
                .build();
        afterwards(context, () -> DittoFactory.discardStore(config));
        Ditto ditto = DittoFactory.create(config);
        afterwards(context, ditto);
        ditto.setTransportConfig(new DittoTransportConfig());
        for (String query : options.subscriptions()) {
            ditto.sync.registerSubscription(query);
        }
        return ditto;
    }

    private static Path newDirectory() {
        try {
            return Files.createTempDirectory("ibid-test-").toAbsolutePath();
        } catch (IOException e) {
            throw new UncheckedIOException("@TempDatabase cannot create a directory in java.io.tmpdir", e);
        }
    }

    private static String schema(TempDatabase options, ExtensionContext context) {
        String file = options.schemaFile();
        if (options.schema().matches("\\S+\\.dql")) {
            throw new ExtensionConfigurationException(
                    "@TempDatabase takes the schema's text as schema; write schemaFile = \"" + options.schema() + "\"");
        }
        if (file.isEmpty()) {
            return options.schema();
        }
        if (!options.schema().isEmpty()) {
            throw new ExtensionConfigurationException("@TempDatabase has both schema and schemaFile; remove one");
        }
        return read("schemaFile", file, context);
    }

    private static String read(String attribute, String file, ExtensionContext context) {
        try (InputStream in = file.startsWith(CLASS_PATH)
                ? context.getRequiredTestClass().getResourceAsStream(file.replaceFirst(CLASS_PATH + "/?", "/"))
                : Files.newInputStream(Path.of(file).toAbsolutePath())) {
            if (in == null) {
                throw new NoSuchFileException(file);
            }
            ByteBuffer bytes = ByteBuffer.wrap(in.readAllBytes());
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString().replaceFirst("^\uFEFF", "");
        } catch (CharacterCodingException e) {
            throw new ExtensionConfigurationException(
                    "@TempDatabase cannot read its " + attribute + "; save " + file + " as UTF-8", e);
        } catch (IOException e) {
            throw new ExtensionConfigurationException(
                    "@TempDatabase cannot read its " + attribute + " (" + e
                            + "); give a path from the working directory, or classpath:NAME",
                    e);
        }
    }

    /** JUnit runs these steps in reverse order, also if one of them fails. */
    private static void afterwards(ExtensionContext context, AutoCloseable step) {
        context.getStore(NAMESPACE).put(new Object(), new CleanupStep(step));
    }

    /** JUnit ignores a mere {@link AutoCloseable} before 5.13, and later if a project has turned that feature off. */
    @SuppressWarnings("deprecation")
    private record CleanupStep(AutoCloseable step) implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        @Override
        public void close() throws Exception {
            step.close();
        }
    }
}
