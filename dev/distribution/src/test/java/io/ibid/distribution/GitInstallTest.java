package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.cli.Main;
import io.ibid.testkit.Command;
import io.ibid.testkit.OpenTerminal;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Installs each SDK from the URL of the checkout's last commit, by the manual's command, and runs the app of its guide. */
@Tag("long")
@Reads({"ibid", "package.json", "dev/distribution", "hosts", "sdks/js", "sdks/python", "sdks/rust"})
class GitInstallTest {
    private static final String NODE_APP = """
            import { createInterface } from 'node:readline';
            import { Authenticator, Ditto, DittoConfig } from '@ibid/sdk';

            const ditto = await Ditto.open(new DittoConfig('notes', { mode: 'server', url: 'http://127.0.0.1:4080' }, process.argv[2]));
            await ditto.auth.setExpirationHandler(() => ditto.auth.login('PASTE_TOKEN', Authenticator.DEVELOPMENT_PROVIDER));
            ditto.sync.registerSubscription('SELECT * FROM notes');
            ditto.sync.start();
            ditto.store.registerObserver('SELECT text FROM notes', ({ items }) => console.log(items.map((item) => item.value)));
            for await (const text of createInterface({ input: process.stdin })) {
              await ditto.store.execute('INSERT INTO notes DOCUMENTS (:note)', { note: { text } });
            }
            """;

    private final String token = UUID.randomUUID().toString();
    private String address;
    private Path app;

    @TempDir
    private Path folder;

    @BeforeEach
    void createApp() throws IOException {
        assumeTrue(Files.exists(Project.ROOT.resolve(".git")), "the sources are not in a Git repository");
        address = "127.0.0.1:" + Project.freePort();
        app = Files.createDirectory(folder.resolve("notes"));
    }

    @Test
    void a_node_app_syncs() throws Exception {
        installation("npm").output();
        write("notes.mjs", NODE_APP);
        assertSyncs("node notes.mjs");
    }

    @Test
    void a_python_app_syncs() throws Exception {
        installation("pip").output();
        write("main.py", programOf("python", "def show"));
        assertSyncs(".venv/bin/python main.py");
    }

    @Test
    void a_rust_app_syncs() throws Exception {
        installation("cargo").output();
        write("src/main.rs", programOf("rust", "struct Login"));
        typed("cargo add serde_json && cargo build").output();
        assertSyncs("target/debug/notes");
    }

    @Test
    void a_java_app_syncs() throws Exception {
        Path repository = folder.resolve("repository");
        FreshCloneTest.linkCachedLibraries(repository);
        String options = "-Dmaven.repo.local=" + repository;
        String printed =
                typed(documented("git clone")).with("MAVEN_OPTS", options).output();
        write("pom.xml", """
                <project>
                  <modelVersion>4.0.0</modelVersion><groupId>app</groupId><artifactId>notes</artifactId><version>1</version>
                  <dependencies>%s</dependencies>
                </project>""".formatted(printed.replaceFirst("(?s).*(<dependency>.*</dependency>).*", "$1")));
        write("Notes.java", programOf("java", "class Notes"));
        typed("rm -rf ibid && mvn -B " + options + " dependency:copy-dependencies")
                .output();
        assertSyncs("java -cp 'target/dependency/*' Notes.java");
    }

    @ParameterizedTest
    @ValueSource(strings = {"npm", "pip", "cargo"})
    void an_installation_fails_with_the_reason_if_the_engine_cannot_be_built(String tool) throws Exception {
        Path maven = Files.writeString(folder.resolve("mvn"), "#!/bin/sh\necho Apache Maven 3.10.0\nexit 1\n");
        Files.setPosixFilePermissions(maven, PosixFilePermissions.fromString("rwx------"));

        Command.Result result = installation(tool).run();

        assertThat(result.code()).isNotZero();
        assertThat(result.output()).contains("the build failed", "was not built");
    }

    private Command installation(String tool) throws Exception {
        Programs.require(tool.equals("pip") ? "python3" : tool);
        return typed(
                switch (tool) {
                    case "npm" -> "npm init -y\n" + documented("npm install git");
                    case "pip" -> "python3 -m venv .venv\n.venv/bin/" + documented("pip install");
                    default -> "cargo init\n" + documented("cargo add --git") + "\ncargo build";
                });
    }

    private static String documented(String start) throws IOException {
        return Project.documented("git+URL")
                .lines()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow()
                .replace("URL", "file://" + Project.ROOT);
    }

    private static String programOf(String guide, String text) throws IOException {
        return Project.codeBlock(Project.ROOT.resolve("docs/guide/" + guide + ".md"), text);
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(
                app.resolve(file), text.replace("127.0.0.1:4080", address).replace("PASTE_TOKEN", token));
    }

    private void assertSyncs(String program) throws Exception {
        Command serve = Command.java(Main.class, "-XX:TieredStopAtLevel=1")
                .arguments("serve", "--database=notes", "--data", folder.resolve("server"))
                .arguments("--http", address, "--dev-token", token);
        try (OpenTerminal server = OpenTerminal.of(serve, folder)) {
            server.awaitText("ready http=");
            try (OpenTerminal ann = OpenTerminal.of(typed("exec " + program + " ann"), folder);
                    OpenTerminal bob = OpenTerminal.of(typed("exec " + program + " bob"), folder)) {
                ann.type("buy milk");
                bob.awaitText("buy milk");
            }
        }
    }

    private Command typed(String script) throws Exception {
        String path = String.join(
                File.pathSeparator,
                folder.toString(),
                Command.JDK.resolve("bin").toString(),
                Programs.requireNode().getParent().toString(),
                System.getenv("PATH"));
        return Command.of("bash", "-ec", script)
                .in(app)
                .with("JAVA_HOME", Command.JDK)
                .with("PATH", path)
                .with("IBID_LAN_INTERFACES", "none")
                .without("IBID_NATIVE")
                .without("PKG_CONFIG_PATH");
    }
}
