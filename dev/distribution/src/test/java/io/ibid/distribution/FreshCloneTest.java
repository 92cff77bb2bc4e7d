package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.testkit.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user clones the last commit, runs {@code ./ibid package} and {@code ./ibid install}, and deletes the clone. */
@Tag("long")
class FreshCloneTest {
    private static String commit;
    private static Path archives;
    private static Path repository;
    private static String printedDependency;
    private static Path runtime;

    @TempDir
    private Path folder;

    @BeforeAll
    static void buildInAClone(@TempDir Path shared) throws Exception {
        assumeTrue(Files.exists(Project.ROOT.resolve(".git")), "the sources are not in a Git repository");
        Path clone = shared.resolve("the clone");
        new Command(shared, "git", "clone", "--depth=1", Project.ROOT.toUri(), clone).output();
        commit = new Command(shared, "git", "-C", clone, "rev-parse", "HEAD")
                .output()
                .strip();
        archives = shared.resolve("the archives");
        new Command(shared, clone.resolve("ibid"), "package", "--out", "the archives").output();
        repository = shared.resolve("the repository");
        linkCachedLibraries(repository);
        String printed = new Command(shared, clone.resolve("ibid"), "install", "--repository", repository).output();
        printedDependency = printed.replaceFirst("(?s).*(<dependency>.*</dependency>).*", "$1");
        new Command(shared, "rm", "-rf", clone).output();
        runtime = Project.linkRuntime(shared);
    }

    /**
     * Links everything but Ibid from Maven's default repository. The projects below then neither download much nor
     * cache Ibid.
     */
    static void linkCachedLibraries(Path repository) throws IOException {
        Path cached = Files.createDirectories(Path.of(System.getProperty("user.home"), ".m2/repository/io"));
        link(cached.getParent(), repository, "io");
        link(cached, repository.resolve("io"), "ibid");
    }

    private static void link(Path from, Path to, String except) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.filter(entry -> !entry.endsWith(except)).toList()) {
                Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
            }
        }
    }

    @Test
    void the_archive_has_the_site() throws Exception {
        Programs.requireSitePython();
        Archive archive = Archive.unpack(archives, folder, runtime);
        Path home = archive.home().toRealPath().resolve("site/index.html");
        assertThat(archive.ibid(folder, "docs").output()).isEqualTo(home.toUri() + "\n");
        assertThat(home.resolveSibling("search.js")).isNotEmptyFile();
    }

    @Test
    void the_archive_runs_without_the_clone() throws Exception {
        Archive archive = Archive.unpack(archives, folder, runtime);
        assertThat(archive.ibid(folder, "--version").output()).contains("commit " + commit);
        archive.assertDemoAgrees(folder);
        archive.assertServerAnswersShell(folder);
    }

    @Test
    void the_libraries_have_sources_and_javadoc() throws IOException {
        for (String artifact : List.of(
                "ibid-core", "ibid-runtime", "ibid-jvm", "ibid-lite", "ibid-peer", "ibid-server", "ibid-bluez")) {
            assertThat(entries(artifact, "sources")).anyMatch(name -> name.endsWith(".java"));
            assertThat(entries(artifact, "javadoc")).contains("index.html");
        }
        assertThat(entries("ibid-peer", "javadoc"))
                .contains("io/ibid/Ditto.html")
                .noneMatch(name -> name.startsWith("io/ibid/peer/"));
    }

    @Test
    void the_bom_manages_exactly_our_libraries() throws IOException {
        Path group = repository.resolve("io/ibid");
        String bom = Files.readString(group.resolve("ibid-bom/%1$s/ibid-bom-%1$s.pom".formatted(Project.VERSION)));
        assertThat(bom).doesNotContain("<parent>").doesNotContainPattern("<groupId>(?!io.ibid<)");
        assertThat(group.toFile().list())
                .filteredOn(artifact -> !artifact.matches("ibid|ibid-testbed"))
                .allMatch(artifact -> bom.contains("<artifactId>" + artifact + "<"));
    }

    @Test
    void each_platform_has_a_jar_with_one_native_library() throws IOException {
        for (String platform : List.of(
                "linux-x64",
                "linux-arm64",
                "linux-x64-musl",
                "linux-arm64-musl",
                "macos-x64",
                "macos-arm64",
                "windows-x64")) {
            assertThat(entries("ibid-rocksdb", platform))
                    .contains("org/rocksdb/RocksDB.class", "META-INF/licenses/LICENSE")
                    .filteredOn(name -> name.startsWith("librocksdbjni"))
                    .hasSize(1);
        }
    }

    @Test
    void a_new_project_runs_a_program() throws Exception {
        assertProjectRuns(printedDependency);
    }

    @Test
    void a_new_project_runs_a_program_on_rocksdb() throws Exception {
        assertThat(assertProjectRuns(printedDependency.replace("ibid-lite", "ibid-peer")))
                .anyMatch(jar -> jar.getName().startsWith("rocksdbjni-"));
    }

    @Test
    void a_project_with_the_native_library_of_one_platform_adds_at_most_30_mb() throws Exception {
        List<File> jars = assertProjectRuns(forThisPlatform("<classifier>"));
        assertThat(jars.stream().mapToLong(File::length).sum()).isLessThanOrEqualTo(30_000_000);
    }

    /** The page's first two lines, also with RocksDB, and then those for one platform. */
    @Test
    void the_documented_gradle_lines_build_a_program() throws Exception {
        Path gradle = Programs.require("gradle");
        Files.createSymbolicLink(folder.resolve("ibid-maven"), repository);
        String basic = Project.documented("mavenCentral()");
        String onePlatform = basic.lines().findFirst().orElseThrow() + "\n" + forThisPlatform("exclude(group");
        assertThat(runWithGradle(gradle, basic)).contains("ibid-lite-").doesNotContain("rocksdb");
        assertThat(runWithGradle(gradle, basic.replace("ibid-lite", "ibid-peer")))
                .contains("rocksdbjni-")
                .doesNotContain("ibid-rocksdb-");
        assertThat(runWithGradle(gradle, onePlatform)).contains("ibid-rocksdb-").doesNotContain("rocksdbjni-");
    }

    /** Returns the program's class path. */
    private String runWithGradle(Path gradle, String lines) throws Exception {
        Project.writeTwoPeers(folder.resolve("src/main/java"));
        Files.delete(folder.resolve("src/main/java/module-info.java"));
        Files.writeString(folder.resolve("settings.gradle.kts"), "");
        Files.writeString(folder.resolve("build.gradle.kts"), """
            plugins { java }
            %s
            file("libraries.txt").writeText(configurations.runtimeClasspath.get().asPath)
            """.formatted(lines));
        new Command(
                        folder,
                        gradle,
                        "--no-daemon",
                        "--gradle-user-home",
                        folder.resolve("gradle"),
                        "-Dmaven.repo.local=" + repository,
                        "classes")
                .output();
        String path = Files.readString(folder.resolve("libraries.txt"))
                + File.pathSeparator
                + folder.resolve("build/classes/java/main");
        Project.assertTwoPeersRuns(
                folder,
                Command.JDK,
                "--enable-native-access=ALL-UNNAMED",
                storeOption(path),
                "-cp",
                path,
                "app.TwoPeers");
        return path;
    }

    /** Makes a program that has RocksDB load its library. */
    private static String storeOption(String classPath) {
        return "-Dibid.store=" + (hasRocksDb(classPath) ? "rocksdb" : "sorted-files");
    }

    private static boolean hasRocksDb(String classPath) {
        return classPath.contains("ibid-peer-");
    }

    private static String forThisPlatform(String documentedText) throws IOException {
        String system = System.getProperty("os.name").startsWith("Mac") ? "macos" : "linux";
        String processor = System.getProperty("os.arch").equals("aarch64") ? "arm64" : "x64";
        return Project.documented(documentedText).replace("linux-x64", system + "-" + processor);
    }

    /**
     * Builds the program of two peers, runs it on the class path, on the module path and in a Spring Boot jar, and returns
     * its libraries.
     */
    private List<File> assertProjectRuns(String dependencies) throws Exception {
        Project.writeTwoPeers(folder.resolve("src/main/java"));
        Files.writeString(folder.resolve("pom.xml"), """
            <project xmlns="http://maven.apache.org/POM/4.0.0">
              <modelVersion>4.0.0</modelVersion>
              <groupId>example</groupId><artifactId>app</artifactId><version>1</version>
              <properties><maven.compiler.release>21</maven.compiler.release></properties>
              <dependencies>%s</dependencies>
              <build><plugins>
                <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
                <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.9.0</version></plugin>
                <plugin><artifactId>maven-jar-plugin</artifactId><version>3.4.2</version></plugin>
                <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
                <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version></plugin>
                <plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId><version>4.2.0</version></plugin>
              </plugins></build>
            </project>
            """.formatted(dependencies));
        new Command(
                        folder,
                        "mvn",
                        "-B",
                        "-Dmaven.repo.local=" + repository,
                        "-Dmdep.outputFile=libraries.txt",
                        "package",
                        "spring-boot:repackage",
                        "dependency:build-classpath")
                .with("MAVEN_OPTS", "-XX:TieredStopAtLevel=1")
                .output();
        String libraries = Files.readString(folder.resolve("libraries.txt")).strip();
        String path = libraries + File.pathSeparator + folder.resolve("target/classes");
        String unnamed = "--enable-native-access=ALL-UNNAMED";
        Project.assertTwoPeersRuns(folder, Command.JDK, unnamed, storeOption(path), "-cp", path, "app.TwoPeers");
        Project.assertTwoPeersRuns(
                folder, Command.JDK, unnamed, storeOption(path), "-jar", folder.resolve("target/app-1.jar"));
        List<String> modular = new ArrayList<>(List.of(storeOption(path), "-p", path, "-m", "app/app.TwoPeers"));
        if (hasRocksDb(path)) {
            modular.addFirst("--enable-native-access=rocksdbjni");
        }
        Project.assertTwoPeersRuns(folder, runtime, modular.toArray());
        return Stream.of(libraries.split(File.pathSeparator)).map(File::new).toList();
    }

    private static List<String> entries(String artifact, String classifier) throws IOException {
        String jar = "io/ibid/%1$s/%2$s/%1$s-%2$s-%3$s.jar".formatted(artifact, Project.VERSION, classifier);
        try (ZipFile zip = new ZipFile(repository.resolve(jar).toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }
}
