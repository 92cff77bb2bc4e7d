package io.ibid.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/**
 * Builds a {@code libibid.so} that starts the tests' own JDK, with the C code of the linked variant. The result is kept under a checksum of its inputs, so the
 * tests of all modules share one build. It names its files by absolute paths, so a copy of the library works too.
 */
final class HotSpotLibrary {
    private static final Path MODULE = Checkout.ROOT.resolve("hosts/native");
    static final Path TEST_SOURCES = MODULE.resolve("src/test/c");

    private static final Path LINKED = MODULE.resolve("linked");
    private static final Path ARCHIVE_LIB = MODULE.resolve("image/archive/lib");
    private static final Path BUILDS = MODULE.resolve("target/hotspot");

    /** An older build is deleted when a new one is made. A younger one may still be in use. */
    private static final Duration BUILD_LIFETIME = Duration.ofMinutes(30);

    /** One resource of each module that the library consists of. */
    private static final List<String> MODULE_RESOURCES = List.of(
            "io/ibid/bridge/Bridge.class",
            "io/ibid/bluez/BluezDriver.class",
            "META-INF/services/io.ibid.transports.DittoRadio$Driver",
            "io/ibid/Ditto.class",
            "META-INF/services/io.ibid.peer.radio.DriverFinder",
            "io/ibid/peer/runtime/OpenDatabase.class",
            "io/ibid/runtime/calls/Calls.class",
            "io/ibid/runtime/Engine.class",
            "io/ibid/core/value/Value.class");

    /** The libraries of those modules. The tests' class path has more, such as a logger that writes to stdout. */
    private static final Pattern LIBRARIES = Pattern.compile(
            "(slf4j-api|jspecify|dbus-java-.*|jna|jackson-(core|databind|annotations|datatype-jdk8))-\\d.*");

    /** Files that differ between a module's folder and its jar, and the store that the library lacks. */
    private static final Pattern LEFT_OUT =
            Pattern.compile("META-INF/(MANIFEST.MF|maven/.*)|.*module-info.class|io/ibid/peer/rocksdb/.*");

    /** These follow the options of a linked runtime. A test ends too soon for the optimizing compiler to pay. */
    private static final List<String> JVM_OPTIONS =
            List.of("-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=1", "--enable-native-access=ALL-UNNAMED");

    private HotSpotLibrary() {}

    static Path findOrBuild() throws IOException, InterruptedException {
        Programs.require("gcc");
        SortedMap<String, byte[]> classes = readModules();
        List<Path> libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(jar ->
                        LIBRARIES.matcher(String.valueOf(jar.getFileName())).matches())
                .sorted()
                .toList();
        Path folder = BUILDS.resolve(checksum(classes, libraries));
        try (FileChannel lockFile = openLockFile();
                FileLock lock = lockFile.lock()) {
            if (!Files.exists(folder.resolve("complete"))) {
                deleteOldBuilds();
                build(folder, classes, libraries);
            }
            Files.writeString(folder.resolve("complete"), "Last used " + Instant.now());
        }
        return folder;
    }

    static Path sanitized(Path folder) throws IOException, InterruptedException {
        Path lib = folder.resolve("sanitized");
        try (FileChannel lockFile = openLockFile();
                FileLock lock = lockFile.lock()) {
            if (!Files.exists(lib.resolve("libibid.so"))) {
                compile(folder, lib, "-fsanitize=address,undefined");
            }
        }
        return lib;
    }

    private static FileChannel openLockFile() throws IOException {
        return FileChannel.open(Files.createDirectories(BUILDS).resolve("lock"), CREATE, WRITE);
    }

    private static SortedMap<String, byte[]> readModules() throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        for (Path module :
                MODULE_RESOURCES.stream().map(HotSpotLibrary::locate).distinct().toList()) {
            if (Files.isDirectory(module)) {
                readTree(module, files);
            } else {
                try (FileSystem jar = FileSystems.newFileSystem(module)) {
                    readTree(jar.getPath("/"), files);
                }
            }
        }
        return files;
    }

    /** Returns the jar or the folder of the class path that has a resource. */
    private static Path locate(String resource) {
        URL url = HotSpotLibrary.class.getClassLoader().getResource(resource);
        if (url == null) {
            throw new AssertionError("the class path lacks " + resource + "; the module must depend on ibid-native");
        }
        String text = url.toString();
        return Path.of(URI.create(
                text.startsWith("jar:")
                        ? text.substring("jar:".length(), text.indexOf("!/"))
                        : text.substring(0, text.length() - resource.length())));
    }

    private static void readTree(Path root, Map<String, byte[]> files) throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                String name = root.relativize(file).toString();
                if (!LEFT_OUT.matcher(name).matches()) {
                    files.put(name, Files.readAllBytes(file));
                }
            }
        }
    }

    private static String checksum(SortedMap<String, byte[]> classes, List<Path> libraries) throws IOException {
        SortedMap<String, byte[]> inputs = new TreeMap<>(classes);
        readTree(MODULE.resolve("include"), inputs);
        readTree(MODULE.resolve("src/main/c"), inputs);
        readTree(ARCHIVE_LIB, inputs);
        readTree(LINKED.resolve("src"), inputs);
        inputs.put("options", Files.readAllBytes(LINKED.resolve("options")));
        CRC32 checksum = new CRC32();
        checksum.update(List.of(BUILDS, Command.JDK, libraries, JVM_OPTIONS, inputs.keySet())
                .toString()
                .getBytes(UTF_8));
        inputs.values().forEach(checksum::update);
        return Long.toHexString(checksum.getValue());
    }

    private static void deleteOldBuilds() throws IOException {
        Instant oldest = Instant.now().minus(BUILD_LIFETIME);
        try (Stream<Path> builds = Files.list(BUILDS)) {
            for (Path build : builds.filter(Files::isDirectory).toList()) {
                Path marker = build.resolve("complete");
                if (!Files.exists(marker)
                        || Files.getLastModifiedTime(marker).toInstant().isBefore(oldest)) {
                    try (Stream<Path> tree = Files.walk(build)) {
                        for (Path file : tree.sorted(Comparator.reverseOrder()).toList()) {
                            Files.delete(file);
                        }
                    }
                }
            }
        }
    }

    private static void build(Path folder, SortedMap<String, byte[]> classes, List<Path> libraries)
            throws IOException, InterruptedException {
        Path jar = Files.createDirectories(folder.resolve("runtime")).resolve("ibid.jar");
        writeJar(jar, classes);
        Files.copy(
                MODULE.resolve("include/ibid.h"),
                Files.createDirectories(folder.resolve("include")).resolve("ibid.h"));
        compile(folder, folder.resolve("lib"), "-O1");
        describe(folder.resolve("lib"));
        archiveClasses(
                folder,
                Stream.concat(Stream.of(jar), libraries.stream())
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator)));
    }

    private static void writeJar(Path jar, SortedMap<String, byte[]> files) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MULTI_RELEASE, "true");
        try (JarOutputStream out =
                new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)), manifest)) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                out.putNextEntry(new JarEntry(file.getKey()));
                out.write(file.getValue());
            }
        }
    }

    private static void compile(Path folder, Path lib, String flag) throws IOException, InterruptedException {
        Path sources = MODULE.resolve("src/main/c");
        Command.of("gcc", "-std=c23", "-g", flag, "-Wall", "-Wextra", "-Wconversion", "-Werror", "-pthread")
                .arguments("-shared", "-fPIC", "-Wl,-soname,libibid.so,-z,nodelete")
                .arguments("-Wl,--version-script=" + sources.resolve("exports.map"))
                .arguments("-I", MODULE.resolve("include"), "-I", sources)
                .arguments("-isystem", Command.JDK.resolve("include"), "-isystem", Command.JDK.resolve("include/linux"))
                .arguments("-DIBID_JDK=\"" + Command.JDK + '"')
                .arguments("-DIBID_JVM_OPTIONS=\"" + folder.resolve("runtime/options") + '"')
                .arguments(sources.resolve("ibid.c"), sources.resolve("errors.c"), sources.resolve("dart_port.c"))
                .arguments(sources.resolve("stream.c"), sources.resolve("guest.c"))
                .arguments(LINKED.resolve("src/hotspot.c"), LINKED.resolve("src/hotspot_posix.c"))
                .arguments("-lm", "-o", Files.createDirectories(lib).resolve("libibid.so"))
                .output();
    }

    /** Copies the files by which pkg-config and CMake find the library. */
    private static void describe(Path lib) throws IOException {
        String version = Pattern.compile("<version>(.*?)</version>")
                .matcher(Files.readString(MODULE.resolve("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        Map<String, byte[]> templates = new TreeMap<>();
        readTree(ARCHIVE_LIB, templates);
        for (Map.Entry<String, byte[]> template : templates.entrySet()) {
            Path file = lib.resolve(template.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, new String(template.getValue(), UTF_8).replace("@VERSION@", version));
        }
    }

    /** Archives the classes that a usual program loads (class data sharing), so that each process starts sooner. */
    private static void archiveClasses(Path folder, String classPath) throws IOException, InterruptedException {
        Path runtime = folder.resolve("runtime");
        String archive = "-XX:SharedArchiveFile=" + runtime.resolve("classes.jsa");
        Command.of("gcc", "-std=c23", LINKED.resolve("src/warm_up.c"), "-o", runtime.resolve("warm-up"))
                .arguments("-I", folder.resolve("include"), folder.resolve("lib/libibid.so"))
                .output();
        writeOptions(runtime, classPath, "-XX:DumpLoadedClassList=" + runtime.resolve("classes.list"));
        Command.of(runtime.resolve("warm-up"))
                .in(runtime)
                .with("LD_LIBRARY_PATH", folder.resolve("lib"))
                .output();
        writeOptions(runtime, classPath, archive);
        Command.of(Command.JDK.resolve("bin/java"), "-XX:VMOptionsFile=" + runtime.resolve("options"))
                .arguments("-Xshare:dump", "-XX:SharedClassListFile=" + runtime.resolve("classes.list"))
                .arguments("-cp", classPath)
                .output();
    }

    private static void writeOptions(Path runtime, String classPath, String sharing) throws IOException {
        List<String> options = new ArrayList<>(Files.readAllLines(LINKED.resolve("options")));
        options.removeIf(line -> !line.startsWith("-"));
        options.addAll(JVM_OPTIONS);
        options.add("-Djava.class.path=" + classPath);
        options.add(sharing);
        Files.write(
                runtime.resolve("options"),
                options.stream().map(option -> '"' + option + '"').toList());
    }
}
