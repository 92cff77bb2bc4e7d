package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code connectors}, with its routes, metrics, findings and audit entries, against a server and a real PostgreSQL. */
final class ConnectorsCommandTest {
    private static final String KEY = "the key of the operator";
    private static final String DATABASE = "postgres";
    private static final String HALTED = "ibid_server_connector_halted{connector=\"shop\",database=\"demo\"} ";

    /** Everything that the commands and the server have shown. */
    private final StringBuilder shown = new StringBuilder();

    @TempDir
    Path folder;

    private String url = "";

    private record Result(int code, String out, String err) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        setup shop                                  | name at least one table
        setup --table a                             | name one connector
        setup shop --table a --counter a.n          | --counter cannot be used with connectors setup
        create shop --table a                       | with --postgres
        create shop --table a --postgres x --user u | --user cannot be used with connectors create
        list shop                                   | takes no name
        show shop --force                           | --force cannot be used with connectors show
        update shop                                 | name what changes
        update shop --config f --remove-table a     | --config names all tables
        setup shop --write-config f                 | with --postgres
        retry shop                                  | either --rejection ID or --all
        give-up shop --all --rejection {}           | either --rejection ID or --all
        resync shop                                 | --keep postgres or --keep ibid
        resync shop --keep both                     | Invalid value for option '--keep'
        """)
    void wrong_usage_is_named(String words, String error) {
        Result result = local(("connectors " + words).split(" "));

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).contains(error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        table: {a: }                                 | unknown field "table"
        tables: {a: {omitt: x}}                      | tables.a.omitt is unknown; the nearest option is omit
        tables: {a: {omit: }}                        | tables.a.omit must be the name of a column
        tables: {a: {readOnly: yes}}                 | tables.a.readOnly must be true or false
        tables: {a: {decimals: {n: float}}}          | tables.a.decimals.n must be number or string
        tables: {a: {filter: "n = 1; DROP TABLE a"}} | tables.a.filter is not a condition
        tables: {a: {omit: n, counters: n}}          | tables.a.counters has the column n, which is left out
        tables: {a: {collection: b}, b: }            | would be the same collection
        tables: {a: , public.a: }                    | names the table "public"."a" twice
        tables: [{a: }]                              | without a list
        tables: {a: , a: }                           | line 1: duplicate key
        """)
    void a_wrong_file_of_options_is_named_with_its_path(String yaml, String error) throws IOException {
        Path file = Files.writeString(folder.resolve("shop.yaml"), yaml);

        Result result = local("connectors", "setup", "shop", "--config", file.toString());

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).contains("shop.yaml", error);
    }

    @Test
    @Tag("long")
    void revoking_the_key_that_set_the_address_pauses_the_connector() throws Exception {
        Programs.require("postgres", LocalPostgres.find());
        try (LocalPostgres postgres = LocalPostgres.create("fsync=off");
                OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("demo"), "demo"));
                Server server = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(KEY))) {
            url = "http://127.0.0.1:" + server.port();
            String address = "--postgres=" + postgres.url(DATABASE);
            String password = "--password-file=" + postgres.passwordFile();
            postgres.sql(
                    DATABASE,
                    "CREATE TABLE t (id int PRIMARY KEY);"
                            + local("connectors", "setup", "shop", "--user=postgres", "--table=t")
                                    .out());
            withKey(KEY, "feeds", "hosts", "--allow=127.0.0.1");
            withKey(newAdminKey("first"), "connectors", "create", "shop", "--table=t", address, password);
            withKey(KEY, "connectors", "update", "shop", "--retention=2MiB");

            withKey(KEY, "keys", "revoke", "first");
            withKey(KEY, "dql", "INSERT INTO t DOCUMENTS ({'_id': 1})");
            Wait.until(() -> withKey(KEY, "connectors", "show", "shop").contains("was revoked"));
            assertThat(postgres.sql(DATABASE, "TABLE t")).isEmpty();

            withKey(newAdminKey("second"), "connectors", "update", "shop", address);
            Wait.until(() -> postgres.sql(DATABASE, "TABLE t").equals(List.of("1")));

            withKey(KEY, "keys", "revoke", "second");
            withKey(KEY, "connectors", "delete", "shop", "--force");
            assertThat(postgres.sql(DATABASE, "SELECT slot_name FROM pg_replication_slots"))
                    .isEmpty();
        }
    }

    private String newAdminKey(String name) {
        Value created = Json.parse(withKey(KEY, "keys", "create", "--name=" + name, "--role=admin", "--format=json"));
        return ((Value.Text) ((Value.Struct) created).get("key")).value();
    }

    private String withKey(String key, String... words) {
        Result result = local(Stream.concat(Stream.of(words), Stream.of("--url=" + url, "--api-key=" + key))
                .toArray(String[]::new));
        assertThat(result.code()).as(result.err()).isZero();
        return result.out();
    }

    @Test
    @Tag("long")
    void a_generated_file_creates_a_connector_without_secrets() throws Exception {
        Programs.require("postgres", LocalPostgres.find());
        try (LocalPostgres postgres = LocalPostgres.create("fsync=off");
                OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("demo"), "demo"));
                Server server = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(KEY))) {
            url = "http://127.0.0.1:" + server.port();
            postgres.sql(DATABASE, """
                CREATE TABLE "Staff" (id serial PRIMARY KEY, uid uuid UNIQUE, shop_id int, "passwordHash" text);
                CREATE TABLE "a: #b.c" (id int PRIMARY KEY); CREATE TABLE keyless (n int);
                INSERT INTO "Staff" VALUES (1, NULL, 2, 'secret')""");
            String file = folder.resolve("shop.yaml").toString();
            String address = "--postgres=" + postgres.url(DATABASE);
            String password = "--password-file=" + postgres.passwordFile();

            Result setup =
                    local("connectors", "setup", "shop", "--user=postgres", address, password, "--write-config", file);

            assertThat(setup.err()).contains("\"passwordHash\"", "keyless is left out");
            assertThat(Files.readString(Path.of(file)))
                    .contains(
                            "columns: [id, uid, shop_id]", "# id: [uid]", "# id: [shop_id, uid]", "has no primary key");
            assertThat(local("connectors", "setup", "shop", address, password, "--write-config", file)
                            .err())
                    .contains("exists already");
            assertThat(local("connectors", "setup", "shop", address, password, "--table=\"Staff\"")
                            .err())
                    .contains("looks like a secret");
            postgres.sql(DATABASE, setup.out());
            postgres.sql(DATABASE, "ALTER TABLE \"Staff\" ADD author text DEFAULT current_user");
            Result created = local(
                    "connectors",
                    "create",
                    "shop",
                    "--config",
                    file,
                    address,
                    password,
                    "--url=" + url,
                    "--api-key=" + KEY);
            assertThat(created.out()).contains("created the connector");
            assertThat(created.err()).contains("depends on who writes");
            awaitShown("\"state\":\"streaming\"");
            assertThat(succeed("dql --format json", "SELECT * FROM Staff"))
                    .contains("shop_id")
                    .doesNotContain("secret");
            updateTables(postgres, Path.of(file));
            decideNewColumns(postgres);
            succeed("connectors delete shop");
            String create = "connectors create shop --keep postgres --table";
            assertThat(run(KEY, create, "\"Staff\"", address, password).err()).contains("error", "passwordHash");
            succeed(
                    create,
                    "\"Staff\"",
                    address,
                    password,
                    "--allow-column=\"Staff\".\"passwordHash\"",
                    "--omit-column=\"Staff\".\"pushToken\"");
            awaitDocuments("SELECT passwordHash FROM Staff", "{\"passwordHash\":\"secret\"}");
            succeed("connectors delete shop");
        }
    }

    private void decideNewColumns(LocalPostgres postgres) {
        postgres.sql(DATABASE, "ALTER TABLE \"Staff\" ADD \"pushToken\" text DEFAULT 'p'");
        awaitShown("pushToken");
        String column = "\"Staff\".\"pushToken\"";
        assertThat(succeed("connectors show shop")).contains("--allow-column '" + column + "'");
        succeed("connectors update shop --allow-column", column);
        awaitDocuments("SELECT pushToken FROM Staff", "{\"pushToken\":\"p\"}");
        succeed("connectors update shop --omit-column", column);
        awaitDocuments("SELECT pushToken FROM Staff", "{}");
    }

    private void updateTables(LocalPostgres postgres, Path file) throws IOException {
        postgres.sql(
                DATABASE,
                "CREATE TABLE stock (id int PRIMARY KEY, n int CHECK (n > 0)); INSERT INTO stock VALUES (1, 5), (2, 50)");
        postgres.sql(
                DATABASE,
                local("connectors", "setup", "shop", "--table=stock", "--user=postgres")
                        .out());
        succeed("connectors update shop --table stock --counter stock.n --remove-table", "\"a: #b.c\"");
        assertThat(succeed("connectors show shop"))
                .contains("\"columns\":[\"id\",\"uid\",\"shop_id\"]", "[\"stock.n\"]")
                .doesNotContain("#b");
        awaitDocuments("SELECT sum(n) AS n FROM stock", "{\"n\":55}");

        succeed("dql", "UPDATE stock APPLY n INCREMENT BY -10 WHERE _id = 1");
        awaitShown("\"rejections\":1");
        postgres.sql(DATABASE, "UPDATE stock SET n = 12 WHERE id = 1");
        assertThat(succeed("connectors retry shop --all")).contains("retried: 1");
        Wait.until(() -> postgres.sql(DATABASE, "SELECT n FROM stock WHERE id = 1"), List.of("2")::equals);

        Files.writeString(file, "tables: {Staff: {omit: [passwordHash, uid]}, stock: {filter: n < 10}}");
        succeed("connectors update shop --config", file.toString());
        awaitDocuments("SELECT * FROM Staff", "{\"_id\":1,\"author\":\"postgres\",\"shop_id\":2}");
        awaitDocuments("SELECT * FROM stock", "{\"_id\":1,\"n\":2}");
    }

    private void awaitDocuments(String query, String json) {
        Wait.until(() -> succeed("dql --format json", query).strip(), json::equals);
    }

    @Test
    @Tag("slow")
    void a_connector_never_shows_its_password_in_its_life_cycle() throws Exception {
        Programs.require("postgres", LocalPostgres.find());
        try (LocalPostgres postgres = LocalPostgres.create("fsync=off");
                OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("demo"), "demo"));
                Server server = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(KEY))) {
            url = "http://127.0.0.1:" + server.port();
            postgres.sql(DATABASE, """
                CREATE TABLE orders (id text PRIMARY KEY, price integer CHECK (price >= 0));
                INSERT INTO orders VALUES ('a', 4);
                """);

            create(postgres);
            reject();
            haltAndResync(postgres);
            changePassword(postgres);
            deleteWithUnsentChange(postgres);
            delete(postgres);

            assertThat(succeed("audit"))
                    .contains("connector.create", "connector.resync", "connector.update", "connector.delete")
                    .contains("cannot create the connector");
            assertThat(shown).doesNotContain(postgres.password());
        }
    }

    private void create(LocalPostgres postgres) throws IOException {
        // As an editor on Windows saves it.
        Path password = Files.writeString(folder.resolve("pw"), "\uFEFF" + postgres.password() + "\r\n");
        String create = "connectors create shop --table orders --postgres ";
        String withPassword = create + postgres.url(DATABASE) + " --password-file";
        assertThat(run(KEY, withPassword, password.toString()).err())
                .startsWith("error: cannot create the connector: ");
        assertThat(run(KEY, withPassword, folder.resolve("none").toString()).err())
                .contains("--password-file", "cannot be read");
        Path twoLines = Files.writeString(folder.resolve("two"), postgres.password() + "\nmore\n");
        assertThat(run(KEY, withPassword, twoLines.toString()).err()).contains("must hold one line");
        String inUrl = postgres.url(DATABASE).replace("@", ":" + postgres.password() + "@");
        assertThat(run(KEY, create + inUrl).code()).isEqualTo(1);

        postgres.sql(
                DATABASE,
                local("connectors", "setup", "shop", "--table=orders", "--user=postgres")
                        .out());
        assertThat(succeed(withPassword, password.toString())).contains("created the connector \"shop\"");
        assertThat(run(KEY, withPassword, password.toString()).err()).contains("it exists already");
        awaitShown("\"state\":\"streaming\"");
        assertThat(succeed("connectors list")).contains("shop", "streaming").doesNotContain("createdAt");
        assertThat(succeed("connectors show shop")).containsPattern("^name +shop\\Rstate +streaming");
    }

    private void reject() throws Exception {
        succeed("dql", "UPDATE orders SET price = -1");
        awaitShown("\"rejections\":1");
        assertThat(metrics())
                .contains(HALTED + "0.0")
                .contains("ibid_server_connector_rejections_total{connector=\"shop\",database=\"demo\"} 1.0")
                .contains("ibid_server_connector_retained_wal_bytes{", "ibid_server_connector_push_lag_seconds{");
        assertThat(run(KEY, "doctor").out()).doesNotContain("connector_");
    }

    private void haltAndResync(LocalPostgres postgres) throws Exception {
        String reader = succeed("keys create --name reader --role read").strip();
        assertThat(run(reader, "connectors list").err()).contains("rejected the API key");
        postgres.sql(DATABASE, "TRUNCATE ibid.positions; DELETE FROM orders");
        awaitShown("\"state\":\"halted\"");

        assertThat(metrics()).contains(HALTED + "1.0");
        assertThat(run(KEY, "doctor").out()).contains("connector_halted", "Detail:", "resync");
        assertThat(run(reader, "doctor").out()).contains("connector_halted");
        assertThat(run(KEY, "doctor --ignore connector_halted").out()).doesNotContain("connector_halted");

        succeed("connectors resync shop --keep ibid");
        Wait.until(() -> postgres.sql(DATABASE, "SELECT * FROM orders"), List.of("a|4")::equals);
    }

    private void changePassword(LocalPostgres postgres) throws IOException {
        Path wrong = Files.writeString(folder.resolve("wrong"), postgres.password() + " and more");
        succeed("connectors update shop --password-file", wrong.toString());
        awaitShown("\"state\":\"failing\"");
        assertThat(run(KEY, "doctor").out()).contains("connector_failing");
        assertThat(run(KEY, "connectors delete shop").err()).contains("cannot delete the connector shop");

        succeed(
                "connectors update shop --password-file",
                postgres.passwordFile().toString());
        awaitShown("\"state\":\"streaming\"");
    }

    private void deleteWithUnsentChange(LocalPostgres postgres) {
        awaitShown("\"pendingEvents\":0");
        postgres.sql(DATABASE, "TRUNCATE ibid.positions; UPDATE orders SET price = 5");
        awaitShown("\"state\":\"halted\"");
        succeed("dql", "UPDATE orders SET price = 6");
        assertThat(run(KEY, "connectors delete shop").err()).contains("has not confirmed 1 of", "--force");
        succeed("connectors delete shop --force");
        assertThat(succeed("dql --format json", "SELECT remedy FROM connector_rejections"))
                .contains("--keep ibid");

        succeed(
                "connectors create shop --keep ibid --table orders --postgres " + postgres.url(DATABASE)
                        + " --password-file",
                postgres.passwordFile().toString());
        Wait.until(() -> postgres.sql(DATABASE, "SELECT * FROM orders"), List.of("a|6")::equals);
    }

    private void delete(LocalPostgres postgres) throws Exception {
        succeed("connectors delete shop");
        assertThat(postgres.sql(DATABASE, "SELECT slot_name FROM pg_replication_slots"))
                .isEmpty();
        assertThat(metrics()).doesNotContain(HALTED);
        assertThat(run(KEY, "connectors show shop").err()).contains("has no connector shop");
    }

    private void awaitShown(String json) {
        Wait.until(() -> succeed("connectors show shop --format json"), status -> status.contains(json));
    }

    private String metrics() throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/metrics"))
                    .header("Authorization", "Bearer " + KEY)
                    .build();
            String metrics = client.send(request, BodyHandlers.ofString()).body();
            shown.append(metrics);
            return metrics;
        }
    }

    private String succeed(String words, String... further) {
        Result result = run(KEY, words, further);
        assertThat(result.code()).as("%s: %s", words, result.err()).isZero();
        return result.out();
    }

    /** Runs a command against the server. The further arguments may contain blanks. */
    private Result run(String key, String words, String... further) {
        List<String> arguments = new ArrayList<>(List.of(words.split(" ")));
        arguments.addAll(List.of(further));
        arguments.addAll(List.of("--url", url, "--api-key", key));
        return local(arguments.toArray(String[]::new));
    }

    private Result local(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
        shown.append(out).append(err);
        return new Result(code, out.toString(), err.toString());
    }
}
