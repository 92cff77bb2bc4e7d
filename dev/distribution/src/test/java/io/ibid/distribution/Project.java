package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Reads;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The checkout that is tested. The tests take programs and settings from its documentation, so that they test what
 * users copy.
 */
@Reads({"docs", "dev/targets"})
final class Project {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    static final String VERSION = Objects.requireNonNull(System.getProperty("ibid.version"), "set by pom.xml");

    /** The source of {@code app.TwoPeers}, which syncs two databases in one process. */
    static final Path TWO_PEERS = ROOT.resolve("dev/distribution/src/test/resources/two-peers/app/TwoPeers.java");

    private Project() {}

    /** The first code block that contains the text, on the page on installing or else on packaging. */
    static String documented(String text) throws IOException {
        Path install = ROOT.resolve("docs/guide/install.md");
        Path packaging = ROOT.resolve("docs/reference/packaging.md");
        return codeBlock(Files.readString(install).contains(text) ? install : packaging, text);
    }

    static String codeBlock(Path page, String text) throws IOException {
        return Pattern.compile("```[\\w,]*\\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(page))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no code block with " + text));
    }

    /** Makes a Java runtime without a compiler from the JDK modules that the documentation lists. */
    static Path linkRuntime(Path folder) throws IOException, InterruptedException {
        Matcher modules = Pattern.compile("--add-modules (\\S+)").matcher(documented("jlink --output runtime"));
        assertThat(modules.find()).isTrue();
        Path runtime = folder.resolve("java runtime");
        Path jlink = Command.JDK.resolve("bin/jlink");
        new Command(folder, jlink, "-J-XX:TieredStopAtLevel=1", "--add-modules", modules.group(1), "--output", runtime)
                .output();
        return runtime;
    }

    /** Writes {@link #TWO_PEERS}, and the documented descriptor of the module {@code app}. */
    static List<Path> writeTwoPeers(Path sources) throws IOException {
        Files.createDirectories(sources.resolve("app"));
        String program = Files.readString(TWO_PEERS);
        return List.of(
                Files.writeString(sources.resolve("app/TwoPeers.java"), program),
                Files.writeString(sources.resolve("module-info.java"), documented("module app")));
    }

    /**
     * Runs {@link #TWO_PEERS} with these arguments for {@code java}. It must print its document, and no warning about
     * native code.
     */
    static void assertTwoPeersRuns(Path folder, Path runtime, Object... arguments)
            throws IOException, InterruptedException {
        Stream<Object> java = Stream.of(runtime.resolve("bin/java"), "-XX:TieredStopAtLevel=1", "-Dport=" + freePort());
        Object[] words = Stream.concat(java, Stream.of(arguments)).toArray();
        assertThat(new Command(Files.createTempDirectory(folder, "run"), words).output())
                .contains("The phone has {\"_id\":\"c1\"")
                .doesNotContain("WARNING: ", "native library");
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
