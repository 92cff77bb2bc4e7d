package io.ibid.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A device in a process of its own, whose limit of threads or of open files falls for a while during sync. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class ProcessLimitsTest {
    /** The limit of threads does not apply to root. The capability lets the other user read the build. */
    private static final List<String> AS_ORDINARY_USER = "root".equals(System.getProperty("user.name"))
            ? List.of(
                    "setpriv",
                    "--reuid=65534",
                    "--regid=65534",
                    "--clear-groups",
                    "--inh-caps=+dac_read_search",
                    "--ambient-caps=+dac_read_search")
            : List.of();

    private static final String ERROR = "\"code\"";

    @TempDir
    private Path folder;

    private Process device;
    private BufferedReader answers;
    private final Set<Integer> acknowledged = new HashSet<>();
    private int lastId;

    @AfterEach
    void endDevice() {
        if (device != null) {
            device.destroyForcibly().onExit().join();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "java, nproc, thread",
        "java, nofile, many open files",
        "libibid, nproc, thread",
        "libibid, nofile, many open files"
    })
    void errorsNameTheResourceAndTheDeviceRecovers(String program, String resource, String name) throws Exception {
        startDevice(program);
        String open = "database.open {'callsVersion': 1, 'databaseID': 'shop', 'directory': '"
                + folder.resolve("device") + "'}";
        require("transports.defaults {}");
        try (AutoCloseable shortage = lower(resource)) {
            assertThat(call(open)).contains(ERROR, name);
        }
        require(open);
        int officePort = FreePort.choose();
        int devicePort = FreePort.choose();
        require(
                "transports.set {'listen': {'tcp': {'enabled': true, 'interfaceIp': '127.0.0.1', 'port': %d}}, 'connect': {'tcpServers': ['127.0.0.1:%d']}}"
                        .formatted(devicePort, officePort));
        try (AutoCloseable shortage = lower(resource)) {
            assertThat(call("sync.start {}"))
                    .satisfiesAnyOf(
                            answer -> assertThat(answer).doesNotContain(ERROR),
                            answer -> assertThat(answer).contains(name));
        }
        require("sync.start {}");

        try (Ditto office = openPeer("office");
                Ditto visitor = openPeer("visitor")) {
            office.updateTransportConfig(config -> config.listen()
                    .tcp()
                    .isEnabled(true)
                    .interfaceIp("127.0.0.1")
                    .port(officePort));
            visitor.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + devicePort));
            office.sync.start();
            assertThat(insert()).doesNotContain(ERROR);
            awaitArrival(office);
            Wait.until(
                    "the idle threads have ended",
                    () -> threadNames().noneMatch(thread -> thread.matches(".*(store|work|stat|stag).*")));

            try (AutoCloseable shortage = lower(resource)) {
                visitor.sync.start();
                for (int i = 0; i < 60; i++) {
                    String answer = insert();
                    if (answer.contains(ERROR)) {
                        assertThat(resource).as(answer).isEqualTo("nofile");
                        assertThat(answer).contains(name);
                    }
                }
                Wait.until(() -> log().contains(name));
            }
            Wait.until(() -> !insert().contains(ERROR));
            awaitArrival(office);
            awaitArrival(visitor);

            try (AutoCloseable shortage = lower(resource)) {
                require("database.close {}");
            }
        }
        require(open);
        assertThat(require("store.execute {'query': 'SELECT _id FROM cars'}"))
                .contains(acknowledged.stream().map(id -> ":" + id + "}").toList());
        assertThat(log())
                .doesNotContain(
                        "stops the database", "Exception in thread", "opened again", "cancels the writes", "heap");
    }

    private void startDevice(String program) throws Exception {
        Programs.require("prlimit");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
        Command command = Command.of(AS_ORDINARY_USER);
        if (program.equals("java")) {
            command.arguments(
                    Command.JDK.resolve("bin/java"),
                    "-Xlog:disable",
                    "-XX:-UsePerfData",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-cp",
                    jars(),
                    JavaDevice.class.getName());
        } else {
            command.arguments(
                    CPrograms.plain(CPrograms.MODULE.resolve("src/test/c/image/calls.c"), folder.resolve("calls")));
        }
        device = command.in(folder).errorsTo(folder.resolve("log")).start();
        answers = device.inputReader(UTF_8);
    }

    /** Packs the folders of the class path, because a JVM needs a descriptor for each class that it loads from one. */
    private String jars() {
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (Files.isDirectory(Path.of(entry))) {
                String jar = folder.resolve(jars.size() + ".jar").toString();
                assertThat(ToolProvider.findFirst("jar")
                                .orElseThrow()
                                .run(System.out, System.err, "-c0Mf", jar, "-C", entry, "io"))
                        .isZero();
                jars.add(jar);
                jars.add(entry); // for its resources
            } else if (!entry.contains("logback")) { // which writes to stdout
                jars.add(entry);
            }
        }
        return String.join(File.pathSeparator, jars);
    }

    /** Lowers a limit of the device until the result is closed. Polling a socket needs a limit of open files above 1. */
    private AutoCloseable lower(String resource) throws Exception {
        String before = prlimit("--" + resource, "--output=SOFT", "--noheadings", "--raw")
                .strip();
        prlimit("--" + resource + "=3:");
        return () -> prlimit("--" + resource + "=" + before + ":");
    }

    private String prlimit(Object... options) throws Exception {
        return Command.of(AS_ORDINARY_USER)
                .arguments("prlimit", "--pid", device.pid())
                .arguments(options)
                .output();
    }

    private Stream<String> threadNames() throws Exception {
        return Command.shell("cat /proc/" + device.pid() + "/task/*/comm")
                .run()
                .output()
                .lines();
    }

    private String log() throws IOException {
        return Files.readString(folder.resolve("log"));
    }

    /** @param request has single quotes for double ones, and backticks for single ones */
    private String call(String request) throws Exception {
        device.getOutputStream().write((request.replace('\'', '"').replace('`', '\'') + "\n").getBytes(UTF_8));
        device.getOutputStream().flush();
        FutureTask<String> answer = new FutureTask<>(answers::readLine);
        Thread.startVirtualThread(answer);
        Wait.explained(this::log).untilTrue(answer::isDone);
        return answer.get();
    }

    private String require(String request) throws Exception {
        String answer = call(request);
        assertThat(answer).as(log()).doesNotContain(ERROR);
        return answer;
    }

    private String insert() throws Exception {
        int id = ++lastId;
        String answer = call("store.execute {'query': 'INSERT INTO cars DOCUMENTS ({`_id`: " + id
                + ", `text`: repeat(`x`, 200000)})'}");
        if (!answer.contains(ERROR)) {
            acknowledged.add(id);
        }
        return answer;
    }

    private Ditto openPeer(String name) {
        Ditto peer = DittoFactory.create(new DittoConfig.Builder("shop")
                .persistenceDirectory(folder.resolve(name))
                .build());
        peer.sync.registerSubscription("SELECT * FROM cars");
        return peer;
    }

    private void awaitArrival(Ditto peer) {
        Wait.explained(this::log)
                .everyMs(200)
                .untilTrue(() -> peer.store.execute("SELECT _id FROM cars").getItems().stream()
                        .map(item -> item.getValue().get("_id").asInt())
                        .collect(Collectors.toSet())
                        .containsAll(acknowledged));
    }
}
