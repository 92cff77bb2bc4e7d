package io.ibid.acceptance.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.acceptance.Launched;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/operations/postgres.md on free ports. It runs every {@code sql} and {@code sh} block in order, and
 * repeats one that is followed by a {@code text} block until it prints that text. Two devices of the Java SDK stand in
 * for the page's browsers.
 */
@Tag("long")
@Reads({"docs/operations/postgres.md", "examples"})
final class PostgresManualTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern BLOCK =
            Pattern.compile("```(\\w+)\n(.*?)\n```(?:\n```text\n(.*?)\n```)?", Pattern.DOTALL);
    private static final String DATABASE = "shop";

    private final int serverPort = FreePort.choose();
    private final int webhookPort = FreePort.choose();
    private final List<Example> terminals = new ArrayList<>();

    /** What the shell of the reader remembers between blocks. */
    private final StringBuilder profile = new StringBuilder("set -eo pipefail\n");

    @TempDir
    Path folder;

    PostgresManualTest() throws IOException {}

    @AfterEach
    void closeTerminals() {
        terminals.forEach(Example::close);
    }

    @Test
    void the_page_leads_to_a_table_on_the_devices_of_two_shops() throws Exception {
        Programs.require("postgres", LocalPostgres.find());
        profile.append("ibid() { ")
                .append(Launched.ibid("-XX:+UseSerialGC").stream()
                        .map(word -> "'" + word + "'")
                        .collect(Collectors.joining(" ")))
                .append(" \"$@\"; }\n");
        try (LocalPostgres postgres = LocalPostgres.create("fsync=off")) {
            postgres.sql("postgres", "CREATE DATABASE " + DATABASE);
            Map<String, Integer> ports = Map.of("5432", postgres.port(), "4080", serverPort, "4090", webhookPort);
            String page = Pattern.compile(String.join("|", ports.keySet()))
                    .matcher(Files.readString(ROOT.resolve("docs/operations/postgres.md")))
                    .replaceAll(port -> String.valueOf(ports.get(port.group())));
            for (MatchResult block : BLOCK.matcher(page).results().toList()) {
                switch (block.group(1)) {
                    case "sql" -> postgres.sql(DATABASE, block.group(2));
                    case "sh" -> follow(postgres, block);
                    case "html" -> useApp();
                    default -> assertThat(Json.parse(block.group(2))).isInstanceOf(Value.Struct.class);
                }
            }
            assertThat(postgres.sql(DATABASE, "SELECT * FROM orders ORDER BY shop"))
                    .containsExactly("north|1|4", "south|1|9");
            assertThat(postgres.sql(DATABASE, "SELECT * FROM pg_replication_slots"))
                    .isEmpty();
        }
    }

    private void follow(LocalPostgres postgres, MatchResult block) throws Exception {
        String script = block.group(2);
        String expected = block.group(3);
        if (script.startsWith("ibid demo")) {
            assertThat(shell(postgres, script.replace("--postgres", "--postgres --once")))
                    .contains("→ 7", "orders_price_check", "PostgreSQL and the till agree.");
        } else if (script.startsWith("ibid example")) {
            openTerminals(script.lines().toList());
        } else if (expected == null) {
            shell(postgres, script);
        } else {
            Wait.until(() -> shell(postgres, script).strip(), expected::equals);
        }
        script.lines().filter(line -> line.startsWith("export ")).forEach(line -> profile.append(line + "\n"));
    }

    private String shell(LocalPostgres postgres, String script) throws Exception {
        return Command.of("bash", "-c", profile + script)
                .in(folder)
                .with(postgres.client("psql", DATABASE).environment())
                .with("PATH", LocalPostgres.find().orElseThrow() + ":" + System.getenv("PATH"))
                .errorsTo(ProcessBuilder.Redirect.INHERIT)
                .output();
    }

    private void openTerminals(List<String> commands) throws IOException {
        terminals.add(Example.start(ROOT.resolve("examples"), commands.get(0), folder));
        terminals.getLast().says("listening");
        List<String> serve = Launched.ibid("-XX:+UseSerialGC");
        serve.addAll(List.of(commands.get(1).replaceFirst("ibid ", "").split(" ")));
        serve.addAll(List.of("--http", "127.0.0.1:" + serverPort, "--peer", "127.0.0.1:0"));
        terminals.add(Example.start(serve, folder));
        terminals.getLast().says("ready http=");
    }

    private void useApp() {
        try (Ditto ann = device("ann");
                Ditto sam = device("sam")) {
            await(ann, "SELECT _id.shop, price FROM orders", "{\"price\":4,\"shop\":\"north\"}");
            await(sam, "SELECT _id.shop, price FROM orders", "{\"price\":9,\"shop\":\"south\"}");

            rows(ann, "UPDATE orders SET price = -1");
            String rejections = "SELECT _id.id.shop, `constraint` FROM connector_rejections";
            await(ann, rejections, "{\"constraint\":\"orders_price_check\",\"shop\":\"north\"}");
            await(ann, "SELECT price FROM orders", "{\"price\":4}");

            // Sam's own rejection is the later one, so Ann's would have reached him before it.
            rows(sam, "UPDATE orders SET price = -2");
            await(sam, rejections, "{\"constraint\":\"orders_price_check\",\"shop\":\"south\"}");
        }
    }

    private Ditto device(String user) {
        Ditto device = DittoFactory.create(new DittoConfig.Builder("chain")
                .serverConnect("http://127.0.0.1:" + serverPort)
                .persistenceDirectory(folder.resolve(user))
                .build());
        device.getAuth()
                .setExpirationHandler(
                        (ditto, left) -> ditto.getAuth().login(user, "staff").thenRun(() -> {}));
        device.sync.registerSubscription("SELECT * FROM orders");
        device.sync.registerSubscription("SELECT * FROM connector_rejections");
        device.sync.start();
        return device;
    }

    private static void await(Ditto device, String query, String onlyRow) {
        Wait.until(() -> rows(device, query), List.of(onlyRow)::equals);
    }

    private static List<String> rows(Ditto device, String statement) {
        try (DittoQueryResult result = device.store.execute(statement)) {
            return result.getItems().stream()
                    .map(DittoQueryResultItem::getJsonString)
                    .toList();
        }
    }
}
