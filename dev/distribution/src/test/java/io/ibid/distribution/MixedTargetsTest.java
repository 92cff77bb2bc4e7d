package io.ibid.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import io.ibid.testkit.Wine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A C# app under Wine, a C app under qemu and a Java app are built from the files of a release. They sync through one
 * server with TLS and restricted logins, and each is killed while it writes.
 */
@Tag("long")
class MixedTargetsTest {
    private static final int KILLS = Integer.getInteger("ibid.kills", 20);
    private static final int WRITES_IN_A_ROUND = 100;
    private static final String API_KEY = "the-api-key-of-this-test";
    private static final Path SOURCES = Project.ROOT.resolve("dev/distribution/src/test/resources/tills");

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Process> processes = new ArrayList<>();
    /** The numbers of the notes whose INSERT has returned. */
    private final List<Integer> acknowledged = new ArrayList<>();

    private int sentWrites;
    private Path release;
    private Archive archive;
    private String url;

    @TempDir
    private Path folder;

    @AfterEach
    void endProcesses() throws InterruptedException {
        for (Process process : processes) {
            Command.end(process);
        }
    }

    @Test
    void no_kill_loses_an_acknowledged_write() throws Exception {
        Wine.require();
        release = ReleaseFiles.buildIn(folder, "windows-x64", "linux-arm64");
        archive = Archive.unpack(release, folder, Command.JDK);
        startServer();
        onServer("INSERT INTO notes DOCUMENTS ({'_id': {'team': 'blue', 'number': -1}})");
        List<Command> apps = List.of(csharpUnderWine(), cUnderQemu(), java());
        for (int kill = 0; kill < KILLS; kill++) {
            for (Process till : startAndConverge(apps)) {
                writeUntilKilled(till);
            }
        }
        for (Process till : startAndConverge(apps)) {
            assertThat(execute(till, "SELECT _id FROM notes"))
                    .contains("\"red\"")
                    .doesNotContain("\"blue\"");
        }
        assertThat(onServer(whetherComplete())).contains("true");
        assertThat(acknowledged).as("the kills have interrupted writes").hasSizeLessThan(sentWrites);
        System.out.printf("%d kills kept all %d acknowledged writes%n", KILLS * apps.size(), acknowledged.size());
    }

    /** Starts the apps, and waits until each has all acknowledged writes, including a new one of each app. */
    private List<Process> startAndConverge(List<Command> apps) throws Exception {
        List<Process> tills = new ArrayList<>();
        for (Command app : apps) {
            tills.add(start(app));
        }
        for (Process till : tills) {
            execute(till, insertion(sentWrites));
            acknowledged.add(sentWrites++);
        }
        for (Process till : tills) {
            Wait.until(() -> execute(till, whetherComplete()), reply -> reply.contains("\"isComplete\":true"));
        }
        return tills;
    }

    private void writeUntilKilled(Process till) throws Exception {
        int next = sentWrites;
        for (int i = 0; i < WRITES_IN_A_ROUND; i++) {
            send(till, insertion(sentWrites++));
        }
        for (int left = random.nextInt(1, WRITES_IN_A_ROUND / 4); left > 0; left--) {
            readReply(till);
            acknowledged.add(next++);
        }
        // Unlike the process's own method, this one leaves the replies readable that are still in the pipe.
        till.toHandle().destroyForcibly();
        till.waitFor();
        while (till.inputReader(UTF_8).readLine() != null) {
            acknowledged.add(next++);
        }
    }

    private static String insertion(int number) {
        return "INSERT INTO notes DOCUMENTS ({'_id': {'team': 'red', 'number': " + number + "}})";
    }

    private String whetherComplete() {
        String numbers = acknowledged.stream().map(String::valueOf).collect(Collectors.joining(","));
        return "SELECT COUNT(*) = " + acknowledged.size() + " AS isComplete FROM notes WHERE _id.number IN [" + numbers
                + "]";
    }

    private static String execute(Process till, String statement) throws IOException {
        send(till, statement);
        return readReply(till);
    }

    private static void send(Process till, String statement) throws IOException {
        till.outputWriter(UTF_8).append(statement).append('\n').flush();
    }

    private static String readReply(Process till) throws IOException {
        String reply = till.inputReader(UTF_8).readLine();
        assertThat(reply).startsWith("ok ");
        return reply;
    }

    /** The example's webhook lets Ann and Bob use only the notes of the team red. */
    private void startServer() throws IOException {
        int webhookPort = Project.freePort();
        Process webhook = start(archive.ibid(folder, "example", "logins", webhookPort));
        assertThat(webhook.inputReader().readLine()).contains("listening");
        Process server = start(archive.ibid(
                folder,
                "serve",
                "--data=server",
                "--database=notes",
                "--tls",
                "--api-key=" + API_KEY,
                "--auth-webhook=staff=http://127.0.0.1:" + webhookPort + "/login",
                "--http=127.0.0.1:0",
                "--peer=127.0.0.1:0"));
        String ready = server.inputReader().readLine();
        assertThat(ready).startsWith("ready http=https:");
        url = ready.split("[ =]")[2];
    }

    private String onServer(String statement) throws Exception {
        return archive.ibid(folder, "dql", "--url", url, "--ca=server/ca.pem", "--api-key", API_KEY, statement)
                .output();
    }

    private Command csharpUnderWine() throws Exception {
        Path app = createApp("Till.cs");
        Files.copy(archive.home().resolve("examples/csharp/Tasks.csproj"), app.resolve("Till.csproj"));
        new Command(app, "dotnet", "publish", "--disable-build-servers", "--source", release, "--output", "shipped")
                .with("NUGET_PACKAGES", folder.resolve("nuget"))
                .output();
        Path dotnet = Wine.fetch("dotnet-runtime=10").resolve("dotnet/dotnet.exe");
        return new Command(app, Wine.SCRIPT, "run", dotnet, "shipped/Till.dll", url, "ann");
    }

    private Command cUnderQemu() throws Exception {
        Path app = createApp("till.c");
        Path library = release.resolve("ibid-native-" + Project.VERSION + "-linux-arm64.tar.gz");
        new Command(app, "tar", "-xzf", library, "--strip-components=1").output();
        new Command(
                        app,
                        "aarch64-linux-gnu-gcc",
                        "-Wall",
                        "-Werror",
                        "till.c",
                        "-Iinclude",
                        "-Llib",
                        "-libid",
                        "-Wl,-rpath,$ORIGIN/lib",
                        "-o",
                        "till")
                .output();
        return new Command(app, Project.ROOT.resolve("dev/targets/arm64.sh"), "run", "./till", url, "bob");
    }

    private Command java() throws Exception {
        Path app = createApp("Till.java");
        String jars = archive.ibid(app, "classpath", "--lite").output().strip();
        new Command(app, Command.JDK.resolve("bin/javac"), "-cp", jars, "Till.java").output();
        return new Command(
                app,
                Command.JDK.resolve("bin/java"),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                ".:" + jars,
                "Till",
                url,
                "ann");
    }

    /** Returns a new folder with the source and the server's CA. */
    private Path createApp(String source) throws IOException {
        Path app = Files.createTempDirectory(folder, "app");
        Files.copy(SOURCES.resolve(source), app.resolve(source));
        Files.copy(folder.resolve("server/ca.pem"), app.resolve("ca.pem"));
        return app;
    }

    private Process start(Command command) throws IOException {
        processes.add(command.start());
        return processes.getLast();
    }
}
