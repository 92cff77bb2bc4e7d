package io.ibid.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import io.ibid.cli.Main;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.Command;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A server as a service manager runs it: configured by a file, logging JSON, and stopped by SIGTERM. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGTERM")
class ServiceProcessTest {
    private static final String KEY = "planted-secret-0123456789";

    @TempDir
    private Path folder;

    private static String run(String url, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--url", url, "--api-key", KEY));
        StringWriter printed = new StringWriter();
        PrintWriter both = new PrintWriter(printed);
        assertThat(Main.run(both, both, all.toArray(String[]::new)))
                .as(printed::toString)
                .isZero();
        return printed.toString();
    }

    private void assertSchemaOfEachDatabase(String url) throws IOException {
        run(url, "dql", "INSERT INTO c DOCUMENTS ({'likes': 100})");
        assertThat(run(url, "dql", "--format=json", "SELECT field_types(c) FROM c"))
                .contains("COUNTER");

        run(url, "databases", "create", "shop");
        String shop = url + "/shop";
        Path own = Files.writeString(folder.resolve("shop.dql"), "COLLECTION c (lines LIST)");
        run(shop, "schema", "set", own.toString());
        assertThat(run(shop, "schema", "show")).contains("lines LIST");
        assertThat(run(url, "schema", "show")).contains("likes COUNTER");
        run(shop, "schema", "reset");
        assertThat(run(shop, "schema", "show")).contains("likes COUNTER");
    }

    @Test
    void a_service_runs_as_it_is_configured() throws Exception {
        Files.writeString(folder.resolve("key"), KEY + "\n");
        Files.writeString(folder.resolve("app.dql"), "COLLECTION c (a STRING, likes COUNTER)");
        Path config = Files.writeString(folder.resolve("server.yaml"), """
                data: data
                http: 127.0.0.1:0
                peer: 127.0.0.1:0
                api-key-file: key
                log-level: debug
                schema: app.dql
                parameter: {tombstone_ttl_hours: 99}
                """);
        List<String> command = Launched.ibid("-Xmx256m", "-XX:+UseSerialGC");
        command.addAll(List.of("serve", "--config", config.toString()));
        Process server = Command.of(command)
                .with("IBID_LOG_FORMAT", "json")
                .errorsTo(folder.resolve("log"))
                .start();
        try {
            String url = String.valueOf(server.inputReader().readLine()).replaceFirst("ready http=(\\S+) .*", "$1");
            assertThat(run(url, "dql", "SHOW tombstone_ttl_hours")).contains("99");
            run(url, "dql", "CREATE INDEX i ON c (a)");
            assertThat(run(url, "audit")).contains("  ok  operator  127.0.0.1  demo  statement.create_index  {");
            assertSchemaOfEachDatabase(url);

            server.toHandle().destroy(); // SIGTERM
            assertThat(server.waitFor()).isZero();
        } finally {
            server.destroyForcibly().waitFor();
        }
        assertThat(Files.readAllLines(folder.resolve("log")))
                .anyMatch(line -> line.contains("io.ibid.audit"))
                .anyMatch(line -> line.contains("Draining"))
                .allMatch(line -> Json.parse(line) instanceof Value.Struct)
                .noneMatch(line -> line.contains(KEY));
    }
}
