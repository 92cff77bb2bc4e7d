package io.ibid.bridge.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares what the image's builder is told with the sources that it compiles, without building an image. */
@Tag("slow")
@Reads({"engine/*/src/main", "hosts/*/src/main", "sdks/java/src/main"})
class MetadataTest {
    private static final List<String> ENGINE = List.of("engine/core", "engine/runtime", "engine/calls");
    private static final List<String> HOSTS = List.of("hosts/jvm", "hosts/bluez", "hosts/native", "sdks/java");

    private static final List<String> METADATA = List.of(
            "hosts/jvm/src/main/resources/META-INF/native-image/io.ibid/ibid-jvm",
            "sdks/java/src/main/resources/META-INF/native-image/io.ibid/ibid-lite",
            "hosts/native/image/metadata");

    private static final Pattern REFLECTION =
            Pattern.compile("Class\\.forName|OptionalMethod\\.|\\bnewProxyInstance|FieldUpdater"
                    + "|\\.get(Declared\\w+|Methods?|Constructors?|Fields|RecordComponents|PermittedSubclasses)\\("
                    + "|MethodHandles\\.(lookup|publicLookup|privateLookupIn)|ResourceBundle|ObjectInputStream");

    /** The classes whose reflection names its targets by literals, which the tests below find in the metadata. */
    private static final Set<String> CALLERS = Set.of(
            "ConcurrentBackports", "Intrinsics", "Processes", "RuntimePlatform", "SlimTls", "StoreKind", "TlsProvider");

    /**
     * The first only serves the callers, the second is substituted, the third needs a class loader of its own, and the
     * others map the objects of Java apps.
     */
    private static final Set<String> EXEMPT =
            Set.of("OptionalMethod", "Preloading", "Unloading", "JsonTrees", "Jackson3Support", "Jackson3Annotations");

    /** Only Android before API 29 looks for it. */
    private static final String CONSCRYPT = "org.conscrypt.Conscrypt";

    /** Registered so that the image can report its absence. */
    private static final String ROCKSDB = "io.ibid.peer.rocksdb.RocksEngine";

    private static final Map<String, JsonNode> TYPES = new TreeMap<>();
    private static List<String> resources;
    private static List<Source> sources;

    private record Source(String name, String text) {
        static List<Source> in(Path folder) throws IOException {
            List<Source> all = new ArrayList<>();
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    all.add(new Source(file.getFileName().toString().replace(".java", ""), Files.readString(file)));
                }
            }
            return all;
        }

        static List<Source> of(List<String> modules) throws IOException {
            List<Source> all = new ArrayList<>();
            for (String module : modules) {
                all.addAll(in(Checkout.ROOT.resolve(module).resolve("src/main/java")));
            }
            return all;
        }

        /** Returns the first group of each match. */
        List<String> find(String pattern) {
            return Pattern.compile(pattern)
                    .matcher(text)
                    .results()
                    .map(match -> match.group(1))
                    .toList();
        }

        String packageName() {
            return find("(?m)^package (.*);").getFirst();
        }

        /** Returns the binary name of a type such as {@code DittoRadio.Driver}. */
        String resolve(String type) {
            String outer = type.split("\\.", -1)[0];
            List<String> imported = find("import (.*)\\." + outer + ";");
            String home =
                    imported.isEmpty() ? outer.equals("Thread") ? "java.lang" : packageName() : imported.getFirst();
            return home + "." + type.replace('.', '$');
        }
    }

    @BeforeAll
    static void read() throws IOException {
        resources = new ArrayList<>();
        for (String folder : METADATA) {
            JsonNode metadata = new ObjectMapper()
                    .readTree(Checkout.ROOT
                            .resolve(folder)
                            .resolve("reachability-metadata.json")
                            .toFile());
            for (JsonNode entry : metadata.get("reflection")) {
                if (entry.get("type").isTextual()) {
                    assertThat(TYPES.put(entry.get("type").asText(), entry))
                            .as("an earlier entry")
                            .isNull();
                }
            }
            resources.addAll(metadata.findValuesAsText("glob"));
        }
        sources = Source.of(Stream.concat(ENGINE.stream(), HOSTS.stream()).toList());
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name.replace("[]", ""), false, MetadataTest.class.getClassLoader());
    }

    private static boolean mayReflect(Source source) {
        return Stream.of(
                        "forName",
                        "OptionalMethod",
                        "reflect",
                        "Handles",
                        "Updater",
                        "Bundle",
                        "ObjectInput",
                        ".class",
                        "Class")
                .anyMatch(source.text()::contains);
    }

    @Test
    void every_user_of_reflection_is_known() {
        assertThat(sources.stream()
                        .filter(source -> mayReflect(source)
                                && REFLECTION.matcher(source.text()).find())
                        .map(Source::name))
                .as("register a new one's targets in one of %s, and add it here", METADATA)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(CALLERS.stream(), EXEMPT.stream()).toList());
    }

    @Test
    void the_types_and_methods_that_they_name_are_registered() throws Exception {
        for (Source source :
                sources.stream().filter(it -> CALLERS.contains(it.name())).toList()) {
            List<String> types = new ArrayList<>(source.find("\"((?:[a-z]+\\.)+[A-Z][\\w$]*)\""));
            source.find("(\\w+)\\.class\\.get(?:Name|Method)").forEach(type -> types.add(source.resolve(type)));
            source.find("\\+ \"(\\$\\w+)\"").forEach(nested -> types.add(types.getFirst() + nested));
            types.remove(CONSCRYPT);
            assertThat(TYPES).as(source.name()).containsKeys(types.toArray(String[]::new));

            types.remove(ROCKSDB);
            List<String> existing = new ArrayList<>();
            List<String> registered = new ArrayList<>();
            for (String type : types) {
                Stream.of(load(type).getMethods()).map(Method::getName).forEach(existing::add);
                registered.addAll(TYPES.get(type).findValuesAsText("name"));
            }
            assertThat(source.find("\"(\\w+)\""))
                    .as(source.name())
                    .filteredOn(existing::contains)
                    .isSubsetOf(registered);
        }
    }

    @Test
    void all_that_is_registered_exists() throws Exception {
        for (String name :
                TYPES.keySet().stream().filter(type -> !type.equals(ROCKSDB)).toList()) {
            Class<?> type = load(name);
            for (JsonNode method : TYPES.get(name).path("methods")) {
                List<String> signature =
                        new ArrayList<>(List.of(method.get("name").asText()));
                method.get("parameterTypes").forEach(parameter -> signature.add(parameter.asText()));
                assertThat(Stream.concat(
                                        Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
                                .map(MetadataTest::signatureOf))
                        .as(name)
                        .contains(signature);
            }
        }
    }

    private static List<String> signatureOf(Executable member) {
        return Stream.concat(
                        Stream.of(member instanceof Method ? member.getName() : "<init>"),
                        Stream.of(member.getParameterTypes()).map(Class::getTypeName))
                .toList();
    }

    @Test
    void services_and_resources_are_registered() {
        List<String> wanted = new ArrayList<>();
        for (Source source : sources) {
            if (source.text().contains("ServiceLoader.load")) {
                source.find("ServiceLoader\\.load\\(\\s*([\\w.]+?)(?:\\.class|,|\\))")
                        .forEach(service -> wanted.add("META-INF/services/" + source.resolve(service)));
            }
            if (source.text().contains("getResource")) {
                source.find("getResource\\w*\\(\"?([^\")]*)")
                        .forEach(file -> wanted.add(source.packageName().replace('.', '/') + "/" + file));
            }
        }
        assertThat(resources).hasSameElementsAs(wanted);
    }

    @Test
    void the_objects_that_bluetoothd_calls_are_registered() throws Exception {
        for (Class<?> exported : load("io.ibid.bluez.Exports").getDeclaredClasses()) {
            assertThat(TYPES).containsKey(exported.getName());
            for (Class<?> calls : exported.getInterfaces()) {
                assertThat(TYPES.get(calls.getName()).path("allDeclaredMethods").asBoolean())
                        .as(calls.getName())
                        .isTrue();
            }
        }
    }

    /** The builder initializes the engine's classes, so whatever they read would be that of the building machine. */
    @Test
    void the_engine_reads_nothing_of_its_machine() throws IOException {
        List<String> reads = List.of(
                "System.getenv",
                "System.getProperty",
                "System.nanoTime",
                "System.currentTimeMillis",
                "Runtime.getRuntime",
                "Boolean.getBoolean",
                "Integer.getInteger",
                "Long.getLong",
                "SecureRandom()",
                "new Random()",
                "ThreadLocalRandom",
                "randomUUID",
                "systemDefault",
                ".getDefault()");
        assertThat(Source.of(ENGINE).stream()
                        .filter(source -> reads.stream().anyMatch(source.text()::contains))
                        .map(Source::name))
                .containsExactly("DoubleText"); // asks only whether this is Android
    }

    @Test
    void the_substituted_members_of_ibid_and_its_libraries_exist() throws Exception {
        List<Source> image = Source.in(ImageScripts.FOLDER.resolve("src/java"));
        List<String> checked = new ArrayList<>();
        for (Source source : image.stream()
                .filter(it -> !it.name().matches("(Jdk|Collector).*"))
                .toList()) {
            for (String block : source.find("(?s)@TargetClass\\((.*?\\n    })")) {
                Source target = new Source(source.name(), block);
                List<String> named = target.find("^className = \"(.*)\"");
                Class<?> type = load(
                        named.isEmpty() ? source.resolve(target.find("^(\\w+)").getFirst()) : named.getFirst());
                List<String> members = target.find("@Substitute\\s.* (\\w+)\\(");
                assertThat(Stream.of(type.getDeclaredMethods()).map(Member::getName))
                        .containsAll(members);
                checked.addAll(members);
            }
        }
        assertThat(checked).contains("startForOpening", "startForSync", "count", "load", "getUserId");
    }
}
