package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code keys}, {@code databases} and {@code revocations}, against a server in this process. */
@Tag("slow")
final class AdministrationCommandsTest {
    private static final String KEY = "the key of the operator";

    private static Path data;
    private static OpenDatabase main;
    private static Server server;

    private record Result(int code, String out, String err) {}

    @BeforeAll
    static void start(@TempDir Path folder) {
        data = folder;
        main = OpenDatabase.open(DatabaseOptions.server(data.resolve("demo"), "demo"));
        server = Server.start(main, new ServerOptions("127.0.0.1", 0).operatorKey(KEY));
    }

    @AfterAll
    static void stop() {
        server.close();
        main.close();
    }

    private static Result run(String key, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] all = Stream.concat(
                        Stream.of(arguments), Stream.of("--url", "http://127.0.0.1:" + server.port(), "--api-key", key))
                .toArray(String[]::new);
        int code = Main.run(new PrintWriter(out), new PrintWriter(err), all);
        return new Result(code, out.toString(), err.toString());
    }

    private static Result providers(String words) {
        return run(KEY, ("providers --database=tenant " + words).split(" "));
    }

    @Test
    void a_database_is_given_its_own_providers(@TempDir Path files) throws IOException {
        // Nobody logs in, so no provider is called.
        Path secret = Files.writeString(files.resolve("secret"), "aGlkZGVu\n");
        Path permissions = Files.writeString(files.resolve("permissions.json"), "{}");
        run(KEY, "databases", "create", "tenant");

        Result first = providers("set staff --auth-webhook https://hook.invalid/path --webhook-secret-file " + secret);
        assertThat(first.out()).contains("set the provider \"staff\"");
        assertThat(first.err()).contains("warning: development logins no longer open this database");
        providers("set sso --oidc-issuer https://sso.invalid --oidc-audience a --oidc-audience b --oidc-user-claim oid"
                + " --oidc-audience-claim client_id --oidc-discovery https://keys.invalid/path --oidc-lifetime 60"
                + " --oidc-permissions " + permissions);
        providers("set --dev-token-file " + secret);
        assertThat(providers("list").out())
                .contains("https://hook.invalid", "https://sso.invalid", "https://keys.invalid", "__playgroundProvider")
                .doesNotContain("/path", "aGlkZGVu");
        assertThat(providers("list --format json").out().replaceAll("\\s", ""))
                .contains("\"secretCount\":1", "[\"a\",\"b\"]", "\"oid\"", "\"client_id\"", "\"lifetimeSeconds\":60");

        assertThat(providers("delete staff").err()).contains("provider = 'staff'");
        assertThat(providers("delete staff").err()).contains("has none of its own with this name");
        for (String mistake : List.of(
                "set a", "set a --dev-token t", "set a --oidc-audience a", "list a", "delete a --dev-token t")) {
            assertThat(providers(mistake).code()).as(mistake).isEqualTo(2);
        }
        run(KEY, "databases", "drop", "tenant");
    }

    @Test
    void a_users_permissions_are_explained_without_control_characters(@TempDir Path files) throws IOException {
        String user = "a+b \u001b[2J";
        run(KEY, "databases", "create", "teams");
        Result unknown = run(KEY, "permissions", user, "--database=teams");
        assertThat(unknown.code()).isEqualTo(1);
        assertThat(unknown.out()).isEmpty();
        assertThat(unknown.err()).contains("connect or log in").doesNotContain("\u001b");

        // Nobody logs in, so the issuer is never called.
        Path template = Files.writeString(files.resolve("permissions.json"), """
                {"sets": [{"name": "mine", "query": "SELECT job FROM members WHERE who = :user"}],
                 "read": {"queriesByCollection": {"jobs": ["_id IN {{mine}}"]}}}
                """);
        run(
                KEY,
                "providers",
                "set",
                "sso",
                "--database=teams",
                "--oidc-issuer=http://127.0.0.1:" + server.port(),
                "--oidc-audience=a",
                "--oidc-permissions=" + template);
        run(
                KEY,
                "dql",
                "--database=teams",
                "INSERT INTO members DOCUMENTS ({'who': :user, 'job': :job}), ({'_id': 'm2', 'who': :user})",
                "--args",
                "{\"user\": \"a+b \\u001b[2J\", \"job\": \"j\\u009b\"}");

        Result checked = run(KEY, "permissions", user, "--database=teams", "--collection=jobs", "--id=j\u009b");
        assertThat(checked.out()).isEqualToNormalizingNewlines("""
                User "a+b \\u001b[2J"
                Document "j\\u009b" in jobs, which the server does not have

                Login by sso: possible
                  A new login would get this, if the issuer gives the user a token.

                  Read:  yes. The rule _id IN {{mine}} holds.
                  Write: no. The login has no write rule for this collection.

                  Set mine: SELECT job FROM members WHERE who = :user
                    1 value: ["j\\u009b"]
                    Skipped: 1 value that no id can hold.
                    The set mine of the user "a+b \\u001b[2J" has skipped values that no rule can hold, and those give no access. \
                Skipped documents: 1. The document m2 is skipped, because its value is null or missing.

                  Reads jobs: _id IN {{mine}}
                    _id IN ["j\\u009b"]
                """);
        assertThat(checked.code()).isZero();
        assertThat(run(KEY, "permissions", user, "--database=teams", "--format=json")
                        .out())
                .hasLineCount(1)
                .contains("\"values\":[\"j\\u009b\"]");
        assertThat(run(KEY, "permissions", user, "--id=j").code()).isEqualTo(2);
        run(KEY, "databases", "drop", "teams");
    }

    @Test
    void the_feeds_command_manages_a_feed() {
        // Nothing is written to the collection, so the webhook is never called.
        Result created = run(
                KEY,
                "feeds",
                "create",
                "f",
                "--collection",
                "unused",
                "--retention",
                "2MiB",
                "--webhook",
                "https://hook.invalid/path");
        assertThat(created.out()).matches("[A-Za-z0-9+/]{43}=\\R");
        assertThat(created.err()).contains("shown only this once");
        assertThat(run(KEY, "feeds", "list").out())
                .contains("https://hook.invalid", "streaming")
                .doesNotContain("/path");
        assertThat(run(KEY, "feeds", "update", "f", "--concurrency", "4").out()).contains("updated the feed");
        assertThat(run(KEY, "feeds", "show", "f").out())
                .contains("2097152", "\"concurrency\":4")
                .doesNotContain(created.out().strip());

        assertThat(run(KEY, "feeds", "create", "g").err()).contains("--webhook URL or --topic TOPIC");
        assertThat(run(KEY, "feeds", "create", "g", "--topic", "t").err()).contains("this server has no --kafka");
        assertThat(run(KEY, "feeds", "update", "f", "--topic", "t", "--concurrency", "4")
                        .err())
                .contains("not both");
        assertThat(run(KEY, "feeds", "skip", "f", "--sequence", "1").err()).contains("it is not failing");
        assertThat(run(KEY, "feeds", "hosts", "--allow", "none").out()).contains("feeds may send to []");
        assertThat(run(KEY, "feeds", "update", "f", "--concurrency", "2").err()).contains("no host is allowed");
        run(KEY, "feeds", "hosts", "--allow", "a.invalid,*");
        assertThat(run(KEY, "feeds", "hosts").out()).contains("[\"a.invalid\",\"*\"]");
        assertThat(run(KEY, "feeds", "delete", "f", "--backfill").err()).contains("only be used with feeds create");
        assertThat(run(KEY, "feeds", "delete", "f").out()).contains("deleted the feed");
        assertThat(run(KEY, "feeds", "show", "f").err()).contains("has no feed f");
    }

    @Test
    void a_revocation_takes_a_user_a_peer_key_or_a_filter() {
        assertThat(run(KEY, "revocations", "create", "--user", "o'neil", "--reason", "lost")
                        .code())
                .isZero();
        assertThat(run(KEY, "revocations", "create", "--filter", "shop = 1").err())
                .contains("invalid revocation filter");
        assertThat(run(KEY, "revocations", "create").err()).contains("either --user ID or --filter");
        assertThat(run(KEY, "revocations", "list").out()).contains("o'neil", "lost", "(1 row)");
        assertThat(run(KEY, "revocations", "create", "--user", "nobody", "--provider", "sso")
                        .err())
                .contains("matches 0 known devices", "matches no device");
        assertThat(run(KEY, "revocations", "create", "--peer-key", "pkA" + "g".repeat(43))
                        .out())
                .contains("peerKey = :peerKey");
        assertThat(run(KEY, "revocations", "create", "--peer-key", "till-1").err())
                .contains("--peer-key", "till-1");
        assertThat(run(KEY, "revocations", "create", "--filter", "true", "--provider", "sso")
                        .err())
                .contains("only be used with --user");
    }

    @Test
    void the_commands_manage_a_database_with_its_key() {
        assertThat(run(KEY, "databases", "create", "shop").out()).isEqualTo("created the database \"shop\"\n");
        assertThat(run(KEY, "databases", "list").out()).contains("demo", "shop", "(2 rows)");
        Result created = run(KEY, "keys", "create", "--name", "till 1", "--role", "read", "--database", "shop");
        assertThat(created.out()).matches("[A-Za-z0-9]{50}\n");
        String key = created.out().strip();
        assertThat(created.err()).contains("expires at").doesNotContain(key);
        assertThat(run(key, "dql", "--database", "shop", "SELECT 1").code()).isZero();
        assertThat(run(key, "keys", "list", "--database", "shop").err()).contains("needs a key of the role admin");
        assertThat(run(KEY, "keys", "list", "--database", "shop").out())
                .contains("till 1", "read")
                .doesNotContain(key);
        assertThat(run(KEY, "keys", "list", "--database", "shop", "--format", "json")
                        .out())
                .hasLineCount(1)
                .contains("\"name\":\"till 1\"");
        assertThat(run(KEY, "keys", "revoke", "till 1", "--database", "shop").code())
                .isZero();
        assertThat(run(key, "dql", "--database", "shop", "SELECT 1").err()).contains("invalid API key");
        assertThat(run(KEY, "databases", "drop", "shop", "--format", "json").out())
                .isEqualTo("{\"id\":\"shop\"}\n");
        assertThat(run(KEY, "databases", "drop", "shop").code()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            null                                                    | must hold a JSON object
            {"read":                                                | permissions.json
            {"raed": {}}                                            | unknown field raed
            {"read": {"queriesByCollection": {"c": ["shop == 1"]}}} | shop
            """)
    void a_bad_file_of_permissions_creates_no_key(String content, String cause) throws IOException {
        Path file = Files.writeString(data.resolve("permissions.json"), content);
        Result result = run(KEY, "keys", "create", "--name", "bad", "--role", "read", "--permissions", file.toString());
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).startsWith("error: --permissions " + file).contains(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "keys create --name a",
        "keys create --role read",
        "keys list --role read",
        "keys revoke",
        "databases drop"
    })
    void wrong_usage_is_exit_code_2(String line) {
        assertThat(run(KEY, line.split(" ")).code()).isEqualTo(2);
    }
}
