package io.ibid.bridge.arm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoFactory;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A C program under qemu, and the Java SDK on this machine, whose JVM has its own code for ciphers and checksums. */
@Tag("long")
class ArmDevicesTest {
    private static final byte[] KEY = "a key of exactly thirty-two byte".getBytes(UTF_8);
    private static final String SELECT = "SELECT * FROM cars";
    private static final String SECRET = "a secret of the shop";

    enum Board {
        PI_4("cortex-a72", "HWCAP_AES|HWCAP_PMULL|HWCAP_SHA2", 4 << 10),
        PI_5("cortex-a76", "0", 16 << 10),
        SERVER("neoverse-n1", "0", 64 << 10),
        BASELINE("cortex-a53", "~(HWCAP_FP|HWCAP_ASIMD)", 4 << 10);

        private final String processor;
        private final String hiddenFeatures;
        private final int pageBytes;

        Board(String processor, String hiddenFeatures, int pageBytes) {
            this.processor = processor;
            this.hiddenFeatures = hiddenFeatures;
            this.pageBytes = pageBytes;
        }
    }

    /** The text of each car whose write has been acknowledged, by its id. */
    private final Map<Integer, String> written = new HashMap<>();

    private int lastId;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"PI_4, true", "PI_5, true", "SERVER, true", "BASELINE, true", "PI_4, false", "BASELINE, false"})
    void aFolderMovesBetweenTheProcessors(Board board, boolean isEncrypted) throws Exception {
        Command program = programOn(board);
        for (int trip = 0; trip < 2; trip++) {
            try (CallsProcess arm = new CallsProcess(program, folder)) {
                arm.call("database.open", options(isEncrypted));
                assertThat(arm.log()).contains("on pages of " + board.pageBytes + " bytes");
                assertThat(carsOf(arm)).isEqualTo(written);
                insertCars(arm);
                arm.call("database.close", Map.of());
            }
            Files.move(folder.resolve("arm"), folder.resolve("x64"));
            try (Ditto x64 =
                    DittoFactory.create(config().encryptionKey(isEncrypted ? DittoEncryptionKey.raw(KEY) : null)
                            .build())) {
                assertThat(carsOf(x64)).isEqualTo(written);
                insertCars(x64);
            }
            Files.move(folder.resolve("x64"), folder.resolve("arm"));
        }
        assertThat(hasPlaintext()).isEqualTo(!isEncrypted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAcknowledgedWriteSurvivesAKill(boolean isEncrypted) throws Exception {
        Command program = programOn(Board.PI_5);
        for (int kills = 0; kills <= 10; kills++) {
            try (CallsProcess arm = new CallsProcess(program, folder)) {
                arm.call("database.open", options(isEncrypted));
                Map<Integer, String> found = carsOf(arm);
                assertThat(found.keySet()).containsAll(written.keySet());
                found.forEach((id, text) -> assertThat(text).isEqualTo(textOf(id)));

                // The program is still at work on the later writes when it is killed.
                int first = lastId + 1;
                for (int i = 0; i < 60; i++) {
                    arm.send("store.execute", Map.of("query", insertOf(++lastId)));
                }
                for (int id = first; id <= first + kills; id++) {
                    arm.reply();
                    written.put(id, textOf(id));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PI_4", "PI_5"})
    void theProcessorsSyncOverTls(Board board) throws Exception {
        String sharedKey = SharedKey.generatePem();
        int port = FreePort.choose();
        try (CallsProcess arm = new CallsProcess(programOn(board), folder);
                Ditto x64 = DittoFactory.create(config().connect(new DittoConfig.Connect.SmallPeersOnly(sharedKey))
                        .build())) {
            x64.updateTransportConfig(transports -> transports
                    .listen()
                    .tcp()
                    .isEnabled(true)
                    .interfaceIp("127.0.0.1")
                    .port(port));
            x64.sync.registerSubscription(SELECT);
            insertCars(x64);
            x64.sync.start();

            Map<String, Object> options = options(true);
            options.put("connect", Map.of("mode", "smallPeersOnly", "privateKey", sharedKey));
            arm.call("database.open", options);
            arm.call("transports.set", Map.of("connect", Map.of("tcpServers", List.of("127.0.0.1:" + port))));
            arm.send("&sync.subscribe", Map.of("query", SELECT));
            arm.call("sync.start", Map.of());
            insertCars(arm);
            Wait.explained(arm::log)
                    .everyMs(500)
                    .untilTrue(() -> carsOf(x64).equals(written) && carsOf(arm).equals(written));
        }
    }

    @Test
    void aWrongKeyAndASecondProcessAreRejected() throws Exception {
        Command program = programOn(Board.PI_5);
        try (CallsProcess first = new CallsProcess(program, folder);
                CallsProcess second = new CallsProcess(program, folder)) {
            Map<String, Object> options = options(true);
            first.call("database.open", options);
            second.send("database.open", options);
            assertThat(second.receive().path("code").asText()).isEqualTo("store/persistence-directory-locked");
            first.call("database.close", Map.of());
            options.put("encryptionKey", Map.of("$binary", new byte[KEY.length]));
            second.send("database.open", options);
            assertThat(second.receive().path("code").asText()).isEqualTo("encryption/key-invalid");
        }
    }

    @Test
    void theDeviceNamesItsProcessorAndCompressesItsLog() throws Exception {
        Path log = folder.resolve("log.gz");
        try (CallsProcess arm = new CallsProcess(programOn(Board.SERVER), folder)) {
            arm.call("database.open", options(false));
            assertThat(arm.call("store.execute", Map.of("query", "SELECT * FROM system:system_info"))
                            .toString())
                    .contains("Linux aarch64");
            arm.call("log.write", Map.of("level", "Warning", "message", "the till has no paper"));
            arm.call("log.export", Map.of("path", log.toString()));
        }
        try (InputStream lines = new GZIPInputStream(Files.newInputStream(log))) {
            assertThat(lines).asString(UTF_8).contains("the till has no paper");
        }
    }

    private Command programOn(Board board) throws Exception {
        ArmTarget target = ArmTarget.require();
        Path program = target.compileWith(
                folder.resolve("calls"),
                ArmTarget.TEST_C.resolve("image/calls.c"),
                ArmTarget.TEST_C.resolve("image/arm64_board.c"),
                "-DHIDDEN=" + board.hiddenFeatures);
        return target.command(program).with("QEMU_CPU", board.processor).with("QEMU_PAGESIZE", board.pageBytes);
    }

    private static Map<String, Object> options(boolean isEncrypted) {
        Map<String, Object> options =
                new HashMap<>(Map.of("callsVersion", 1, "databaseID", "shop", "directory", "arm"));
        if (isEncrypted) {
            options.put("encryptionKey", Map.of("$binary", KEY));
        }
        return options;
    }

    private DittoConfig.Builder config() {
        return new DittoConfig.Builder("shop").persistenceDirectory(folder.resolve("x64"));
    }

    /** The lengths end at every place in a cipher's block. The letter has bytes that a signed char reads as negative. */
    private static String textOf(int id) {
        return SECRET + "車".repeat(id * 7);
    }

    private static String insertOf(int id) {
        return "INSERT INTO cars DOCUMENTS ({'_id': " + id + ", 'text': concat('" + SECRET + "', repeat('車', " + id
                + " * 7))})";
    }

    private void insertCars(CallsProcess arm) throws Exception {
        for (int i = 0; i < 32; i++) {
            arm.call("store.execute", Map.of("query", insertOf(++lastId)));
            written.put(lastId, textOf(lastId));
        }
    }

    private void insertCars(Ditto x64) {
        for (int i = 0; i < 32; i++) {
            x64.store.execute(insertOf(++lastId)).close();
            written.put(lastId, textOf(lastId));
        }
    }

    private static Map<Integer, String> carsOf(CallsProcess arm) throws Exception {
        Map<Integer, String> cars = new HashMap<>();
        for (JsonNode car : arm.call("store.execute", Map.of("query", SELECT)).get("rows")) {
            cars.put(car.get("_id").asInt(), car.get("text").asText());
        }
        return cars;
    }

    private static Map<Integer, String> carsOf(Ditto x64) {
        return x64.store.execute(SELECT).getItems().stream()
                .collect(Collectors.toMap(
                        car -> car.getValue().get("_id").asInt(),
                        car -> car.getValue().get("text").asString()));
    }

    private boolean hasPlaintext() throws Exception {
        try (Stream<Path> files = Files.walk(folder.resolve("arm"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, ISO_8859_1).contains(SECRET)) {
                    return true;
                }
            }
            return false;
        }
    }
}
