package io.ibid.testbed;

import io.ibid.peer.runtime.folder.FileTree;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** Apache Kafka's published jars: the brokers and the command-line tools. They run only in JVMs of their own. */
public record KafkaJars(String classPath) {
    private static final String VERSION = clientVersion();
    private static final String WITHOUT_MAVEN =
            "unpack a release of Apache Kafka 4 from kafka.apache.org, and set IBID_KAFKA_HOME to its folder";

    /** Finds the jars without printing a notice. */
    public static KafkaJars find() {
        return find(notice -> {});
    }

    /**
     * Returns the jars of the release in {@code IBID_KAFKA_HOME}, or else those in Maven's repository, which Maven
     * fetches on first use.
     *
     * @param notices is called before a download
     */
    public static synchronized KafkaJars find(Consumer<String> notices) {
        String home = System.getenv("IBID_KAFKA_HOME");
        if (home != null && !home.isEmpty()) {
            return ofRelease(Path.of(home));
        }
        Path cache = cacheFolder().resolve("kafka-" + VERSION + ".classpath");
        try {
            if (Files.isReadable(cache)) {
                KafkaJars cached = new KafkaJars(Files.readString(cache));
                if (cached.isComplete()) {
                    return cached;
                }
            }
            Path maven = maven().orElseThrow(() -> new ClusterFailure(
                    "fetching Kafka's brokers needs Maven, and mvn is not on the PATH; install it, or "
                            + WITHOUT_MAVEN));
            notices.accept("fetching Apache Kafka " + VERSION + " with Maven, about 45 MB on first use");
            KafkaJars fetched = fetch(maven);
            fetched.remember(cache, notices);
            return fetched;
        } catch (IOException e) {
            throw new ClusterFailure("cannot fetch Kafka's jars", e);
        }
    }

    /** Returns the jars of an unpacked release of Apache Kafka. */
    static KafkaJars ofRelease(Path home) {
        Path libraries = home.toAbsolutePath().resolve("libs");
        String[] names = libraries.toFile().list();
        if (names == null || Stream.of(names).noneMatch(name -> name.startsWith("kafka_"))) {
            throw new ClusterFailure(
                    "IBID_KAFKA_HOME is " + home + ", which has no libs/kafka_*.jar; " + WITHOUT_MAVEN);
        }
        return new KafkaJars(libraries + File.separator + "*");
    }

    /** Returns the command that runs one of Kafka's own tools, which logs errors only. */
    public List<String> command(Tool tool, List<String> arguments) {
        List<String> command = ChildProcess.java("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
        command.addAll(List.of("-cp", classPath, tool.mainClass));
        command.addAll(arguments);
        return command;
    }

    /** The tools that a release has as {@code bin/kafka-*.sh}. */
    public enum Tool {
        CONSOLE_CONSUMER("org.apache.kafka.tools.consumer.ConsoleConsumer"),
        TOPICS("org.apache.kafka.tools.TopicCommand");

        private final String mainClass;

        Tool(String mainClass) {
            this.mainClass = mainClass;
        }
    }

    private boolean isComplete() {
        return Stream.of(classPath.split(File.pathSeparator)).allMatch(jar -> Files.isRegularFile(Path.of(jar)));
    }

    private void remember(Path cache, Consumer<String> notices) {
        try {
            Path folder = Files.createDirectories(Objects.requireNonNull(cache.getParent()));
            Path next = Files.writeString(Files.createTempFile(folder, "kafka", ".next"), classPath);
            Files.move(next, cache, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            notices.accept("cannot write " + cache + ", so the next start asks Maven again: " + e);
        }
    }

    private static KafkaJars fetch(Path maven) throws IOException {
        Path project = Files.createTempDirectory("ibid-kafka-jars-");
        try (InputStream pom = Objects.requireNonNull(KafkaJars.class.getResourceAsStream("kafka-pom.xml"))) {
            Files.copy(pom, project.resolve("pom.xml"));
            Path log = project.resolve("maven.log");
            ProcessBuilder builder = new ProcessBuilder(
                            maven.toString(),
                            "-B",
                            "-q",
                            "-Dkafka=" + VERSION,
                            "-Dmdep.outputFile=classpath",
                            "dependency:build-classpath")
                    .directory(project.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            builder.environment().remove("MAVEN_PROJECTBASEDIR");
            builder.environment().merge("MAVEN_OPTS", "-XX:TieredStopAtLevel=1", (given, own) -> given + " " + own);
            if (builder.start().onExit().join().exitValue() != 0) {
                String cause = ChildProcess.lines(log).stream()
                        .filter(line -> line.contains("ERROR"))
                        .findFirst()
                        .orElse("no error message");
                throw new ClusterFailure("Maven could not fetch Kafka " + VERSION + " (" + cause
                        + "); check the network, or " + WITHOUT_MAVEN);
            }
            return new KafkaJars(Files.readString(project.resolve("classpath")).strip());
        } finally {
            FileTree.delete(project);
        }
    }

    /** Finds Maven in the same places as the launcher of a checkout. */
    private static Optional<Path> maven() {
        List<String> folders =
                new ArrayList<>(List.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)));
        Stream.of(System.getenv("MAVEN_HOME"), System.getenv("M2_HOME"))
                .filter(Objects::nonNull)
                .forEach(home -> folders.add(home + "/bin"));
        folders.add(System.getProperty("user.home") + "/.sdkman/candidates/maven/current/bin");
        folders.addAll(List.of("/opt/maven/bin", "/usr/share/maven/bin"));
        String program = File.separatorChar == '\\' ? "mvn.cmd" : "mvn";
        return folders.stream()
                .filter(folder -> !folder.isEmpty())
                .map(folder -> Path.of(folder, program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static String clientVersion() {
        try (InputStream in = Uuid.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            Properties properties = new Properties();
            properties.load(Objects.requireNonNull(in));
            return Objects.requireNonNull(properties.getProperty("version")).strip();
        } catch (IOException e) {
            throw new ClusterFailure("cannot read the version of Kafka's client", e);
        }
    }

    private static Path cacheFolder() {
        String base = System.getenv("XDG_CACHE_HOME");
        return base == null || base.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".cache", "ibid")
                : Path.of(base, "ibid");
    }
}
