package io.ibid.scenarios.flutter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.version.Release;
import io.ibid.scenarios.KilledLists;
import io.ibid.scenarios.ListProcess;
import io.ibid.scenarios.python.PythonApp;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Reads;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Python program, a Flutter widget test and a Java app have only their packed files. They share one list through the
 * archive's server, with TLS and permissions by membership. They run at the same time, and each is killed while it writes.
 */
@Tag("long")
@Reads({"examples/logins", "dev/distribution"})
final class ThreeAppsTest {
    private static final String API_KEY = "the-api-key-of-this-test";
    private static final String ARCHIVE = "ibid-" + Release.VERSION;
    private static final String PERMISSIONS = """
            {"sets": [{"name": "teams", "query": "SELECT _id.team FROM members WHERE _id.user = :user"}],
             "read": {"queriesByCollection": {"notes": ["_id.team IN {{teams}}"]}},
             "write": {"queriesByCollection": {"notes": ["_id.team IN {{teams}}"]}}}
            """;

    private final List<Process> processes = new ArrayList<>();
    private final KilledLists lists = new KilledLists();

    @TempDir
    Path folder;

    private String url;

    @AfterEach
    void endProcesses() throws InterruptedException {
        lists.close();
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void no_kill_loses_an_acknowledged_write() throws Exception {
        Command flutter = flutter().with("LIST_TOKEN", "bob");
        Command python = python().with("LIST_TOKEN", "ann");
        Command.of("tar", "-xzf", provideRelease().resolve(ARCHIVE + ".tar.gz"))
                .in(folder)
                .output();
        Map<String, Command> apps =
                Map.of("flutter", flutter, "python", python, "java", java().with("LIST_TOKEN", "ann"));
        startServer();
        addBothUsersTo("red");
        onServer("INSERT INTO notes DOCUMENTS ({'_id': {'team': 'blue'}, 'title': 'of-blue'})");

        apps.values().forEach(app -> app.with("LIST_SERVER", url).with("LIST_CA", folder.resolve("server/ca.pem")));

        Collection<ListProcess> survivors = lists.killWhileWriting(apps);

        lists.awaitAgreement(survivors, this::storedTitles);
        assertThatAppsFollowMemberships(survivors);
    }

    private void assertThatAppsFollowMemberships(Collection<ListProcess> apps) throws Exception {
        addBothUsersTo("blue");
        onServer("DELETE FROM members WHERE _id.team = 'red'");
        for (ListProcess app : apps) {
            Wait.untilAsserted(() -> assertThat(app.shownTitles()).containsExactly("of-blue"));
        }
        assertThat(storedTitles()).containsAll(lists.acknowledged());
    }

    private void addBothUsersTo(String team) throws Exception {
        for (String user : List.of("ann", "bob")) {
            onServer("INSERT INTO members DOCUMENTS ({'_id': {'team': '%s', 'user': '%s'}})".formatted(team, user));
        }
    }

    /** Returns the folder that {@code -Dibid.release} names, or else builds the archive in a clone. */
    private Path provideRelease() throws Exception {
        String earlier = System.getProperty("ibid.release");
        if (earlier != null) {
            return Path.of(earlier).toAbsolutePath();
        }
        assumeTrue(Files.exists(Checkout.ROOT.resolve(".git")), "the sources are not in a Git repository");
        Path clone = folder.resolve("clone");
        Command.of("git", "clone", "--depth=1", Checkout.ROOT.toUri(), clone).output();
        Command.of(clone.resolve("ibid"), "package", "--out", folder)
                .with("JAVA_HOME", Command.JDK)
                .output();
        return folder;
    }

    private void startServer() throws IOException {
        int webhookPort = FreePort.choose();
        Path permissions = Files.writeString(folder.resolve("permissions.json"), PERMISSIONS);
        assertThat(start(ibid("example", "logins", webhookPort, permissions))
                        .inputReader()
                        .readLine())
                .contains("listening");
        Command serve = ibid("serve", "--data=server", "--database=notes", "--tls", "--api-key", API_KEY)
                .arguments("--auth-webhook=staff=http://127.0.0.1:" + webhookPort + "/login")
                .arguments("--http=127.0.0.1:0", "--peer=127.0.0.1:0");
        String ready = start(serve).inputReader().readLine();
        assertThat(ready).startsWith("ready http=https:");
        url = ready.split("[ =]")[2];
    }

    private String onServer(String statement) throws Exception {
        return ibid("dql", "--url", url, "--ca=server/ca.pem", "--api-key", API_KEY, "--format=json", statement)
                .errorsTo(Redirect.INHERIT)
                .output();
    }

    private List<String> storedTitles() throws Exception {
        return onServer("SELECT title FROM notes WHERE _id.team = 'red'")
                .lines()
                .map(row -> ((Value.Text) ((Value.Struct) Json.parse(row)).get("title")).value())
                .toList();
    }

    private Command python() throws Exception {
        return PythonApp.createIn(folder.resolve("python"))
                .python(Checkout.ROOT.resolve("sdks/python/tests/shared_list.py"));
    }

    private Command flutter() throws Exception {
        FlutterApp app = FlutterApp.createIn(folder.resolve("flutter"));
        return app.engine(app.compile(FlutterApp.SOURCES.resolve("test/shared_list.dart")));
    }

    private Command java() throws Exception {
        Path app = Files.createDirectory(folder.resolve("java"));
        Path source = Checkout.ROOT.resolve("sdks/scenarios/src/test/resources/three-apps/SharedList.java");
        String jars = ibid("classpath", "--lite").output().strip();
        Command.of(Command.JDK.resolve("bin/javac"), "-cp", jars, "-d", app, source)
                .output();
        return Command.java("-XX:TieredStopAtLevel=1", "-cp", ".:" + jars)
                .arguments("SharedList")
                .in(app);
    }

    private Command ibid(Object... arguments) {
        return Command.of(folder.resolve(ARCHIVE + "/bin/ibid"))
                .arguments(arguments)
                .with("JAVA_HOME", Command.JDK)
                .with("IBID_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1")
                .in(folder);
    }

    private Process start(Command command) throws IOException {
        Process process = command.with("IBID_LAN_INTERFACES", "none")
                .with("IBID_BLUETOOTH_ADAPTER", "none")
                .errorsTo(Redirect.INHERIT)
                .start();
        processes.add(process);
        return process;
    }
}
