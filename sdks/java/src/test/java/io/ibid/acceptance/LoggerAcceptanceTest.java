package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ibid.Ditto;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoLog;
import io.ibid.DittoLogLevel;
import io.ibid.DittoLogger;
import io.ibid.peer.logging.LogRouter;
import io.ibid.serialization.DittoCborSerializable;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("Logs: rotation, export refuses an existing target, returns size, gzip JSON lines.")
class LoggerAcceptanceTest extends OneInstance {
    @BeforeEach
    void log_errors_only() {
        DittoLogger.setMinimumLogLevel(DittoLogLevel.ERROR);
    }

    @AfterEach
    void log_as_before() {
        DittoLogger.setMinimumLogLevel(DittoLogLevel.INFO);
        DittoLogger.setEnabled(true);
        DittoLogger.setLogFile(null);
    }

    private static String unpacked(Path file) throws IOException {
        try (GZIPInputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void the_export_is_gzipped_json_lines_from_debug_level_up() throws Exception {
        DittoLog.d("app", "a \"debug\" line");
        DittoLog.v("app", "too little to keep");
        DittoLog.e("app", "an error");
        Path target = directory.resolve("log.gz");
        assertThat(DittoLogger.exportToFileBlocking(target.toString()).longValue())
                .isEqualTo(Files.size(target));
        List<String> lines = unpacked(target).lines().toList();
        assertThat(lines).anyMatch(line -> line.contains("debug")).noneMatch(line -> line.contains("too little"));
        for (String line : lines) {
            assertThat(DittoCborSerializable.fromJsonString(line).asDictionary().keySet())
                    .contains("time", "level", "target", "message");
        }
        assertThat(Peers.await(DittoLogger.exportToFile(
                                directory.resolve("other.gz").toString()))
                        .longValue())
                .isPositive();
    }

    @Test
    void the_log_of_a_closed_database_can_be_exported_unless_it_is_encrypted() throws Exception {
        DittoLog.e("app", "last words");
        ditto.close();
        assumeFalse(LogRouter.INSTANCE.isKept(), "the database of another test receives the log");
        Path target = directory.resolve("log.gz");

        long size = DittoLogger.exportToFileBlocking(target.toString()).longValue();

        assertThat(size > 0 && unpacked(target).contains("last words")).isEqualTo(!Peers.IS_ENCRYPTED);
    }

    @Test
    void the_export_refuses_an_existing_target_and_a_folder_that_is_not_there() throws Exception {
        Path target = Files.createFile(directory.resolve("log.gz"));
        assertThatThrownBy(() -> DittoLogger.exportToFileBlocking(target.toString()))
                .isInstanceOfSatisfying(
                        DittoException.IoException.class,
                        e -> assertThat(e.getCode()).isEqualTo("io/already-exists"));
        assertThatThrownBy(() -> DittoLogger.exportToFileBlocking(directory + "/absent/log.gz"))
                .isInstanceOfSatisfying(
                        DittoException.IoException.class,
                        e -> assertThat(e.getCode()).isEqualTo("io/not-found"));
    }

    @Test
    @Tag("slow")
    void rotation_keeps_the_newest_fifteen_log_files() throws Exception {
        String line = "x".repeat(200_000);
        for (int i = 0; i < 90; i++) {
            DittoLog.d("app", line + i);
        }
        try (var files = Files.list(directory.resolve("a").resolve("ditto_logs"))) {
            List<Path> all = files.toList();
            assertThat(all).hasSize(15);
            assertThat(all.stream().filter(file -> file.toString().endsWith(".gz")))
                    .hasSize(14);
        }
        Path target = directory.resolve("log.gz");
        DittoLogger.exportToFileBlocking(target.toString());
        List<String> lines =
                unpacked(target).lines().filter(it -> it.contains("xxx")).toList();
        assertThat(lines.getLast()).contains("x89\"");
        // A sealed line is a third longer, so a file holds three of these and not five.
        assertThat(lines).hasSizeLessThan(90).hasSizeGreaterThan(Peers.IS_ENCRYPTED ? 42 : 60);
    }

    @Test
    void a_callback_hears_what_passes_the_level_in_order_until_close() throws Exception {
        List<String> heard = new CopyOnWriteArrayList<>();
        DittoLogger.setMinimumLogLevel(DittoLogLevel.WARNING);
        DittoLogger.setCustomLogCallback((level, message) -> {
            heard.add(level + " " + message);
            throw new IllegalStateException("the callback's own");
        });
        DittoLog.i("app", "below");
        DittoLog.w("app", "one");
        DittoLog.e("app", "two");
        Wait.until(() -> heard.size() == 2);
        assertThat(heard).containsExactly("WARNING one", "ERROR two");
        DittoLogger.setEnabled(false);
        DittoLog.e("app", "off");
        DittoLogger.setEnabled(true);
        ditto.close();
        DittoLog.e("app", "after close");
        List<String> later = new CopyOnWriteArrayList<>();
        DittoLogger.setCustomLogCallback((level, message) -> later.add(message));
        DittoLog.e("app", "marker"); // callbacks are called in order
        Wait.until(() -> later.contains("marker"));
        DittoLogger.unsetCustomLogCallback();
        assertThat(heard).hasSize(2);
    }

    @Test
    void lines_that_pass_can_go_to_a_text_file_too() throws Exception {
        Path file = directory.resolve("app.log");
        DittoLogger.setLogFile(file.toString());
        DittoLog.e("app.till", "no paper");
        assertThat(Files.readString(file))
                .matches(
                        "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}[+-]\\d\\d:\\d\\d ERROR app\\.till: no paper\\R");
    }

    @Test
    void the_log_goes_to_the_instance_that_was_opened_last() throws Exception {
        peers.open("b").close();
        DittoLog.e("app", "back again");
        Path export = directory.resolve("log.gz");
        DittoLogger.exportToFileBlocking(export.toString());
        assertThat(unpacked(export)).contains("back again");
        assertThat(Files.readString(directory.resolve("a/ditto_logs/ibid.log")).contains("back again"))
                .isEqualTo(!Peers.IS_ENCRYPTED);
    }

    @Test
    @Tag("slow")
    void without_a_provider_lines_go_to_stderr() throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.contains("logback") && !entry.contains("slf4j-jdk-platform-logging"))
                .collect(Collectors.joining(File.pathSeparator));
        Path stderr = directory.resolve("stderr");
        Command.java("-XX:TieredStopAtLevel=1", "-cp", classPath)
                .arguments(LoggerAcceptanceTest.class.getName(), directory.resolve("other"))
                .errorsTo(stderr)
                .output();
        String errors = Files.readString(stderr);

        assertThat(errors)
                .contains("WARNING app: paper is low")
                .doesNotContain("SLF4J")
                .doesNotContain("a detail");
    }

    /** The process without a provider. */
    public static void main(String[] args) {
        try (Ditto ditto = DittoFactory.create(
                Peers.config("shop").persistenceDirectory(args[0]).build())) {
            DittoLog.w("app", "paper is low");
            DittoLog.d("app", "a detail");
            ditto.store.execute("SELECT * FROM orders").close();
        }
    }
}
