package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archives that this build has made, on a runtime without a compiler. */
@Tag("slow")
class ArchiveTest {
    private static final Path ARCHIVES = Path.of(Objects.requireNonNull(System.getProperty("ibid.archives")));

    private static Archive archive;

    @TempDir
    private Path folder;

    @BeforeAll
    static void unpack(@TempDir Path shared) throws Exception {
        archive = Archive.unpack(ARCHIVES, shared, Project.linkRuntime(shared));
    }

    @Test
    @Tag("long")
    void a_server_and_three_peers_agree_in_the_demo() throws Exception {
        archive.assertDemoAgrees(folder);
    }

    @Test
    void a_server_answers_the_shell() throws Exception {
        archive.assertServerAnswersShell(folder);
    }

    @Test
    void the_launcher_works_through_relative_links_whatever_cdpath_says() throws Exception {
        Files.createSymbolicLink(folder.resolve("current"), archive.home());
        Path bin = Files.createDirectories(folder.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("first"), Path.of("../current/bin/ibid"));
        Files.createSymbolicLink(bin.resolve("ibid"), Path.of("first"));
        assertThat(new Command(folder, "sh", "bin/ibid", "--version")
                        .with("CDPATH", folder)
                        .output())
                .matches("ibid " + Project.VERSION + "\ncommit ([0-9a-f]{40}|unknown)\nJava .*\n");
    }

    @Test
    void a_copy_of_the_launcher_says_that_it_needs_its_archive() throws Exception {
        Path copy = Files.copy(archive.home().resolve("bin/ibid"), folder.resolve("ibid"));
        Command.Result result = new Command(folder, "sh", copy).run();
        assertThat(result.code()).isEqualTo(2);
        assertThat(result.output()).contains("link to bin/ibid instead of copying it");
    }

    @Test
    void benchmarks_and_test_tools_are_left_out() throws Exception {
        assertThat(archive.jars())
                .noneMatch(jar -> name(jar).matches(".*(bench|simulation|sqlite|junit|assertj|buddy).*"));
        assertThat(archive.ibid(folder, "--help").output())
                .startsWith("Usage: ibid ")
                .doesNotContain("./ibid", "bench", "simulate");
        assertThat(archive.ibid(folder, "bench", "store").run())
                .extracting(Command.Result::output)
                .asString()
                .startsWith("error: the command 'bench' needs a checkout");
    }

    @ParameterizedTest
    @ValueSource(strings = {"peer", "lite"})
    void the_class_path_has_the_sdk_and_exactly_its_dependencies(String module) throws Exception {
        Path listed = Project.ROOT
                .resolve(module.equals("lite") ? "sdks/java" : "sdks/java-rocksdb")
                .resolve(Project.ROOT.resolve("dev/distribution").relativize(ARCHIVES));
        String expected = Files.readString(listed.resolve("classpath")).strip() + ":ibid-" + module + "-"
                + Project.VERSION + ".jar";
        Path lib = archive.home().toRealPath().resolve("lib");
        assertThat(classPath(module).split(":"))
                .containsExactlyInAnyOrderElementsOf(Stream.of(expected.split(":"))
                        .map(jar -> lib.resolve(name(Path.of(jar))).toString())
                        .toList());
    }

    @Test
    void the_class_path_with_bluetooth_has_all_that_the_driver_requires() throws Exception {
        String jars = archive.ibid(folder, "classpath", "--lite", "--bluetooth")
                .output()
                .strip();
        ModuleFinder modules =
                ModuleFinder.of(Stream.of(jars.split(":")).map(Path::of).toArray(Path[]::new));
        assertThat(ModuleLayer.boot()
                        .configuration()
                        .resolveAndBind(modules, ModuleFinder.of(), List.of("ibid.lite"))
                        .modules())
                .map(module -> module.name())
                .contains("ibid.bluez", "com.sun.jna", "org.freedesktop.dbus.transport.jre");
    }

    private String classPath(String module) throws Exception {
        Command command =
                module.equals("lite") ? archive.ibid(folder, "classpath", "--lite") : archive.ibid(folder, "classpath");
        return command.output().strip();
    }

    @Test
    void ibid_lite_stays_a_small_library_without_native_code() throws Exception {
        long releasedBytes = 7_990_719; // of 0.5.0
        long acceptedBytes = 600_000 + 800_000;
        long bytes = 0;
        for (String jar : classPath("lite").split(":")) {
            bytes += Files.size(Path.of(jar));
            try (ZipFile zip = new ZipFile(jar)) {
                assertThat(zip.stream().map(ZipEntry::getName))
                        .noneMatch(name -> name.matches(".*\\.(so|dll|dylib|jnilib)"));
            }
        }
        assertThat(bytes - acceptedBytes)
                .as("the size of ibid-lite. Undo its growth, or record a decision in docs/internals/decisions/build.md")
                .isLessThan(releasedBytes + releasedBytes / 4);
    }

    /** The first run has the jars of ibid-peer merged, without their service files. */
    @Test
    @Tag("long")
    void an_app_moves_from_ibid_peer_to_ibid_lite_by_the_command_that_its_error_names() throws Exception {
        compile(Project.writeTwoPeers(folder.resolve("sources")));
        Path app = Files.createDirectory(folder.resolve("app"));
        assertThat(twoPeers(app, merge(classPath("peer")))
                        .with("IBID_STORE", "rocksdb")
                        .output())
                .contains("The phone has");
        List<Path> databases = files(app).stream()
                .filter(file -> file.endsWith("ditto_store/CURRENT"))
                .map(file -> app.resolve(file).getParent().getParent())
                .toList();
        assertThat(databases).hasSize(2);

        String lite = classPath("lite");
        List<String> before = modificationTimes(app);
        assertThat(twoPeers(app, lite).run().output())
                .contains(
                        "depend on io.ibid:ibid-peer",
                        "ibid convert --data " + databases.getFirst().toRealPath() + " --to sorted-files");
        assertThat(modificationTimes(app)).isEqualTo(before);

        for (Path database : databases) {
            archive.ibid(folder, "convert", "--data", database, "--to", "sorted-files")
                    .output();
        }
        assertThat(twoPeers(app, lite).output()).contains("The phone has");
    }

    private Command twoPeers(Path in, String libraries) throws IOException {
        return new Command(
                in,
                archive.runtime().resolve("bin/java"),
                "-XX:TieredStopAtLevel=1",
                "-Dport=" + Project.freePort(),
                "-cp",
                libraries + ":" + folder.resolve("classes"),
                "app.TwoPeers");
    }

    /** Merges Ibid's own jars, and returns the new class path. */
    private String merge(String classPath) throws IOException {
        Path merged = folder.resolve("merged.jar");
        List<String> jars = new ArrayList<>(List.of(merged.toString()));
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(merged)))) {
            for (String jar : classPath.split(":")) {
                if (name(Path.of(jar)).startsWith("ibid-")) {
                    copyPackages(jar, out);
                } else {
                    jars.add(jar);
                }
            }
        }
        return String.join(":", jars);
    }

    private static void copyPackages(String jar, ZipOutputStream out) throws IOException {
        try (ZipFile zip = new ZipFile(jar)) {
            for (ZipEntry entry : zip.stream().toList()) {
                if (!entry.isDirectory() && entry.getName().matches("(io|ibid)/.*")) {
                    out.putNextEntry(new ZipEntry(entry.getName()));
                    zip.getInputStream(entry).transferTo(out);
                }
            }
        }
    }

    private static List<String> modificationTimes(Path root) throws IOException {
        return files(root).stream()
                .filter(file -> !file.toString().startsWith("output")) // what Command has captured
                .map(file -> file + " " + root.resolve(file).toFile().lastModified())
                .toList();
    }

    @Test
    @Tag("long")
    void a_program_runs_on_the_module_path_of_ibid_lite() throws Exception {
        List<Path> sources = Project.writeTwoPeers(folder.resolve("sources"));
        Files.writeString(sources.getLast(), Files.readString(sources.getLast()).replace("ibid.peer", "ibid.lite"));
        compile(sources);
        String modulePath = classPath("lite") + ":" + folder.resolve("classes");
        Project.assertTwoPeersRuns(folder, archive.runtime(), "-p", modulePath, "-m", "app/app.TwoPeers");
    }

    @Test
    void the_archive_holds_a_self_contained_manual() throws IOException {
        assertThat(files(archive.home().resolve("docs"))).isEqualTo(files(Project.ROOT.resolve("docs")));
        assertThat(archive.home().resolve("README.md"))
                .content()
                .contains("(docs/README.md)", "(examples/deploy/README.md)", "ibid classpath");
        Pattern link = Pattern.compile("]\\((?![a-z]+:)([^)#\\s]+)");
        List<Path> linked = new ArrayList<>();
        for (Path file : files(archive.home())) {
            Path page = archive.home().resolve(file);
            if (name(page).endsWith(".md")) {
                link.matcher(Files.readString(page).replaceAll("(?s)```.*?```", ""))
                        .results()
                        .forEach(it -> linked.add(page.resolveSibling(it.group(1))));
            }
        }
        assertThat(linked).hasSizeGreaterThan(100).allMatch(Files::exists);
    }

    @Test
    void an_example_runs() throws Exception {
        Command tasks = archive.ibid(folder, "example", "tasks", "--data", "ann");
        assertThat(tasks.with("JAVA_HOME", Command.JDK).reading("quit\n").output())
                .contains("add TEXT");
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(Files::isRegularFile)
                    .map(root::relativize)
                    .sorted()
                    .toList();
        }
    }

    @Test
    void every_library_is_listed_with_a_licence_whose_text_is_there() throws IOException {
        Path licenses = archive.home().resolve("licenses");
        String list = Files.readString(licenses.resolve("README.md"));
        List<String> prefixes = Pattern.compile("`([\\w-]+)\\*`")
                .matcher(list)
                .results()
                .map(match -> match.group(1))
                .toList();
        assertThat(archive.jars())
                .as("each jar has a row in dev/distribution/src/archive/licenses/README.md")
                .allMatch(jar -> prefixes.stream().anyMatch(name(jar)::startsWith));
        assertThat(list.lines().filter(line -> line.startsWith("| ") && !line.contains("| Licence |")))
                .allSatisfy(row -> assertThat(licenses.resolve(row.split("\\|")[3].strip() + ".txt"))
                        .isNotEmptyFile());
    }

    @Test
    void our_jars_hold_no_class_that_an_app_could_have_too() throws IOException {
        assertThat(archive.jars())
                .filteredOn(jar -> name(jar).startsWith("ibid-"))
                .isNotEmpty()
                .allSatisfy(jar -> {
                    try (ZipFile zip = new ZipFile(jar.toFile())) {
                        assertThat(zip.stream().map(ZipEntry::getName))
                                .contains("META-INF/LICENSE")
                                .noneMatch(entry -> entry.matches("(com|org)/.*"));
                    }
                });
    }

    @Test
    void the_zip_file_has_the_same_files() throws IOException {
        try (ZipFile zip = new ZipFile(ARCHIVES.resolve(Archive.NAME + ".zip").toFile());
                Stream<Path> unpacked = Files.walk(archive.home())) {
            assertThat(zip.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName))
                    .containsExactlyInAnyOrderElementsOf(unpacked.filter(Files::isRegularFile)
                            .map(file -> Archive.NAME + "/" + archive.home().relativize(file))
                            .toList());
        }
        assertThat(archive.home().resolve("bin/ibid.bat")).content().startsWith("@echo off\r\n");
    }

    @Test
    void bash_completes_commands_and_options() throws Exception {
        String script = """
            source "$1"
            compopt() { :; } # the builtin works only at a prompt
            complete_words() { COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMP_LINE="$*"; _complete_ibid; echo "${COMPREPLY[@]}"; }
            complete_words ibid ke
            complete_words ibid serve --sh
            """;
        assertThat(new Command(
                                folder,
                                "bash",
                                "-c",
                                script,
                                "bash",
                                archive.home().resolve("completion/ibid.bash"))
                        .output())
                .isEqualTo("keys keygen\n--shared-key\n");
    }

    @Test
    void the_modules_export_only_the_api() throws IOException {
        ModuleFinder modules = ModuleFinder.of(libraries().toArray(Path[]::new));
        List<ModuleDescriptor> ours = Stream.of(
                        "ibid.core", "ibid.lite", "ibid.runtime", "ibid.jvm", "ibid.peer", "ibid.server")
                .map(name -> modules.find(name).orElseThrow().descriptor())
                .toList();
        assertThat(ours).noneMatch(ModuleDescriptor::isAutomatic);
        assertThat(ours.stream()
                        .flatMap(module -> module.exports().stream())
                        .filter(export -> !export.isQualified())
                        .map(ModuleDescriptor.Exports::source))
                .containsExactlyInAnyOrderElementsOf(ours.get(1).packages().stream()
                        .filter(name -> !name.startsWith("io.ibid.peer"))
                        .toList());
    }

    @Test
    void a_program_runs_on_the_module_path() throws Exception {
        String modulePath = compile(Project.writeTwoPeers(folder.resolve("sources")));
        Project.assertTwoPeersRuns(
                folder,
                archive.runtime(),
                "--enable-native-access=rocksdbjni",
                "-Dibid.store=rocksdb",
                "-p",
                modulePath,
                "-m",
                "app/app.TwoPeers");
        assertThat(files(folder)).as("RocksDB's files").anyMatch(file -> file.endsWith("ditto_store/CURRENT"));
    }

    /**
     * Each library is loaded only by the feature that needs it, so a missing {@code requires} shows only when that
     * feature runs.
     */
    @Test
    @Tag("long")
    void every_library_works_on_the_module_path() throws Exception {
        Path sources = Path.of("src/test/resources/every-library");
        String modulePath =
                compile(List.of(sources.resolve("module-info.java"), sources.resolve("app/EveryLibrary.java")));
        archive.ibid(folder, "keygen", "key.pem").output();
        Command program = new Command(
                folder,
                archive.runtime().resolve("bin/java"),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=rocksdbjni",
                "-Dibid.store=rocksdb",
                "-p",
                modulePath,
                "-m",
                "app/app.EveryLibrary",
                Project.freePort());
        assertThat(program.output()).contains("synced c1 with 40000 characters", "health 200");
    }

    /** Compiles a module, and returns the module path that runs it. */
    private String compile(List<Path> sources) throws IOException {
        String libraries = libraries().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        String classes = folder.resolve("classes").toString();
        List<String> arguments = new ArrayList<>(List.of("-p", libraries, "-d", classes));
        sources.forEach(source -> arguments.add(source.toString()));
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(System.out, System.err, arguments.toArray(String[]::new)))
                .isZero();
        return libraries + File.pathSeparator + classes;
    }

    /** The jars that an application gets with ibid-server. */
    private static List<Path> libraries() throws IOException {
        return archive.jars().stream()
                .filter(
                        jar -> !name(jar)
                                .matches(
                                        "(ibid-(cli|transfer|bluez)|commons-secure-xml|dbus-java|fastcsv|jline|jna|logback|picocli|slf4j-jdk|tika)-.*"))
                .toList();
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }
}
