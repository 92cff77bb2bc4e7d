package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.OpenTerminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the archive's own pages on getting started and on Java in a shell, with nothing but the archive and a JDK. Only the ports
 * differ.
 */
@Tag("slow")
class GettingStartedTest {
    private static final Path ARCHIVES = Path.of(Objects.requireNonNull(System.getProperty("ibid.archives")));
    private static final String PAGE = "docs/guide/getting-started.md";
    private static final String JAVA_PAGE = "docs/guide/java.md";

    private final String port = String.valueOf(Project.freePort());
    private final List<OpenTerminal> started = new ArrayList<>();

    @TempDir
    private Path folder;

    GettingStartedTest() throws IOException {}

    @AfterEach
    void endAll() {
        started.forEach(OpenTerminal::close);
    }

    @Test
    @Tag("long")
    void two_apps_share_their_notes_across_a_restart_of_the_server() throws Exception {
        String unpack = Project.codeBlock(Project.ROOT.resolve(PAGE), "tar -xzf")
                .replace("~/ibid-release", "'" + ARCHIVES + "'");
        assertThat(bash(unpack).output()).contains("ibid " + Project.VERSION);
        assertThat(typed(block("./ditto-cars")).output()).contains("blue");

        OpenTerminal server = open("ibid serve --data");
        server.awaitText("ready http=");
        server.awaitText("The console is at http://127.0.0.1:" + port + "/");
        String token = Files.readString(folder.resolve("user/dev-token")).strip();
        Files.writeString(folder.resolve("Notes.java"), block("class Notes").replace("PASTE_TOKEN", token));
        OpenTerminal ann = open("Notes.java ann");
        OpenTerminal bob = open("Notes.java bob");
        ann.type("buy milk");
        bob.awaitText(block("--- 1 notes"));

        server.process().destroy();
        assertThat(server.process().waitFor()).isZero();
        ann.type("written offline");
        ann.awaitText("--- 2 notes");
        open("ibid serve --data").awaitText("ready http=");
        bob.awaitText("written offline");

        assertThat(typed(block("ibid status ")).output()).contains("buy milk", "written offline", "bob");
        ann.process().getOutputStream().close();
        assertThat(ann.process().waitFor()).isZero();
    }

    private String block(String text) throws IOException {
        Path archive = folder.resolve(Archive.NAME);
        String page = Files.readString(archive.resolve(PAGE)).contains(text) ? PAGE : JAVA_PAGE;
        return Project.codeBlock(archive.resolve(page), text).replace("4080", port);
    }

    private String line(String text) throws IOException {
        return block(text)
                .lines()
                .filter(line -> line.contains(text))
                .findFirst()
                .orElseThrow();
    }

    private OpenTerminal open(String text) throws IOException {
        OpenTerminal terminal = OpenTerminal.of(typed("exec " + line(text)), folder);
        started.add(terminal);
        return terminal;
    }

    private Command typed(String commands) throws IOException {
        return bash(line("export PATH") + "\n" + commands);
    }

    private Command bash(String script) {
        return Command.of("bash", "-ec", script)
                .in(folder)
                .with("JAVA_HOME", Command.JDK)
                .with("PATH", Command.JDK.resolve("bin") + ":" + System.getenv("PATH"))
                .with("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1")
                .with("IBID_LAN_INTERFACES", "none")
                .with("IBID_BLUETOOTH_ADAPTER", "none")
                .with("IBID_HTTP", "127.0.0.1:" + port)
                .with("IBID_USER_DIR", folder.resolve("user"))
                .with("IBID_PEER", "127.0.0.1:0");
    }
}
