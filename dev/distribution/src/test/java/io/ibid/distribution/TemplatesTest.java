package io.ibid.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.cli.Main;
import io.ibid.testkit.Command;
import io.ibid.testkit.OpenTerminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The templates of the archive. Empty files stand in for the rest of the release, and {@link FirstAppTest} has real ones. */
@Tag("slow")
class TemplatesTest {
    private static final Path EXAMPLES = Project.ROOT.resolve("examples");
    private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:)([^)#\\s]+)");
    private static final String READER = """
            {"authenticated": true, "userID": "guest", "expirationSeconds": 3600, "permissions": {
              "read": {"everything": true, "queriesByCollection": {}},
              "write": {"everything": false, "queriesByCollection": {}}}}""";

    private static Archive archive;

    @TempDir
    private Path folder;

    @BeforeAll
    static void unpack(@TempDir Path shared) throws Exception {
        archive = Archive.unpack(Path.of(System.getProperty("ibid.archives")), shared, Command.JDK);
    }

    static List<Path> templates() throws IOException {
        try (Stream<Path> examples = Files.list(EXAMPLES)) {
            return examples.filter(example -> Files.exists(example.resolve("template.properties")))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("templates")
    void an_app_has_the_shared_server_and_every_link_of_its_readme(Path example) throws Exception {
        Path app = writeInThisProcess(stubRelease(example));

        for (String shared : List.of("schema.dql", "server.yaml")) {
            assertThat(example.resolve(shared)).isSymbolicLink();
        }
        assertThat(app.resolve("schema.dql")).hasSameBinaryContentAs(EXAMPLES.resolve("shared/schema.dql"));
        assertThat(app.resolve("server.yaml"))
                .content()
                .contains("database: tasks", "\napi-key: ", "\ndev-token: ")
                .doesNotContain("PASTE_");
        assertThat(app.resolve(".gitignore")).content().contains("ditto-");
        assertThat(linksOfReadme(app))
                .hasSameSizeAs(linksOfReadme(example))
                .allSatisfy(file -> assertThat(file).exists().startsWith(app));
    }

    @Test
    void the_java_app_shows_the_state_of_its_offline_work() throws Exception {
        Path app = folder.resolve("my app");
        archive.ibid(folder, "new", app, "--template", stubRelease(EXAMPLES.resolve("java")))
                .output();
        String address = "127.0.0.1:" + Project.freePort();
        Command tasks = Command.java("-XX:TieredStopAtLevel=1", "-cp", compile(app))
                .arguments("com.example.tasks.TasksApp", "ann")
                .with("TASKS_SERVER", "http://" + address)
                .with("TASKS_PROVIDER", "staff")
                .with("IBID_LAN_INTERFACES", "none")
                .in(app);
        HttpServer webhook = startWebhook();
        Command serve = Command.of(
                        archive.home().resolve("bin/ibid"), "serve", "--config=server.yaml", "--http", address)
                .arguments("--auth-webhook=staff=http://127.0.0.1:"
                        + webhook.getAddress().getPort())
                .with("JAVA_HOME", Command.JDK)
                .with("IBID_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1")
                .in(app);
        try (OpenTerminal ann = OpenTerminal.of(tasks, folder)) {
            ann.type("add\ndone 7\nadd buy\033milk");
            ann.awaitText("title fails CHECK");
            ann.awaitText("--- Offline, 1 not synced\n1 [ ] buy milk  (not synced)\n! ");
            try (OpenTerminal server = OpenTerminal.of(serve, folder)) {
                server.awaitText("ready http=");
                ann.awaitText("Refused (permissionDenied)");
                ann.awaitText("title=buy milk");
                ann.type("discard 1");
                ann.awaitEnding("--- Online\n");
            }
        } finally {
            webhook.stop(0);
        }
    }

    private static HttpServer startWebhook() throws IOException {
        HttpServer webhook =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", call -> {
                    call.sendResponseHeaders(200, 0);
                    call.getResponseBody().write(READER.getBytes(UTF_8));
                    call.close();
                });
        webhook.start();
        return webhook;
    }

    /** Returns the app's class path. */
    private String compile(Path app) throws Exception {
        String sdk = archive.ibid(folder, "classpath", "--lite").output().strip();
        String sources = app + "/src/main/java";
        String[] options = {
            "--release=17",
            "-Xlint:all",
            "-Werror",
            "-cp",
            sdk,
            "-d",
            app.toString(),
            "-sourcepath",
            sources,
            sources + "/com/example/tasks/TasksApp.java"
        };
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, options))
                .isZero();
        return app + ":" + sdk;
    }

    private Path writeInThisProcess(String template) {
        StringWriter text = new StringWriter();
        PrintWriter output = new PrintWriter(text);
        System.setProperty("ibid.home", archive.home().toString());
        try {
            assertThat(Main.run(output, output, "new", folder.toString(), "--template", template))
                    .as("%s", text)
                    .isZero();
        } finally {
            System.clearProperty("ibid.home");
        }
        return folder;
    }

    /** Puts the files that a template needs beside the archive, and returns its name. */
    private static String stubRelease(Path example) throws IOException {
        Properties manifest = new Properties();
        manifest.load(new StringReader(Files.readString(example.resolve("template.properties"))));
        for (String glob : words(manifest, "files")) {
            Files.writeString(archive.home().resolveSibling(glob.replace("{version}", Project.VERSION)), "");
        }
        for (String id : words(manifest, "libraries")) {
            Path artifact = archive.home().resolveSibling("ibid-maven/io/ibid/" + id + "/" + Project.VERSION);
            Files.writeString(
                    Files.createDirectories(artifact).resolve(id + "-" + Project.VERSION + ".pom"), "<project/>");
        }
        return manifest.getProperty("name");
    }

    private static List<String> words(Properties manifest, String key) {
        return manifest.containsKey(key) ? List.of(manifest.getProperty(key).split(" ")) : List.of();
    }

    private static List<Path> linksOfReadme(Path app) throws IOException {
        return LINK.matcher(Files.readString(app.resolve("README.md")))
                .results()
                .map(link -> app.resolve(link.group(1)))
                .toList();
    }
}
