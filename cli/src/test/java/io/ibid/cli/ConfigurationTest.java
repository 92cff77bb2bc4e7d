package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.config.SchemaFile;
import io.ibid.cli.config.SubscriptionQuery;
import io.ibid.cli.config.SystemParameter;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Flags, environment and file as sources of the options of {@code serve} and {@code peer}. */
class ConfigurationTest {
    private static final String SECRET = "planted-secret-0123456789";

    @TempDir
    private Path folder;

    private final Map<String, String> environment = new HashMap<>();
    private final StringWriter err = new StringWriter();

    private String write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private CommandSpec parse(String... arguments) {
        CommandLine line = Main.commandLine(environment).setErr(new PrintWriter(err));
        return line.parseArgs(arguments).subcommand().commandSpec();
    }

    private static String text(CommandSpec command, String flag) {
        Object value = command.findOption(flag).getValue();
        return String.valueOf(value);
    }

    /** Runs a command that must fail, and returns its message without the temporary folder. */
    private String rejection(String... arguments) {
        StringWriter message = new StringWriter();
        int code =
                Main.commandLine(environment).setErr(new PrintWriter(message)).execute(arguments);
        assertThat(code).as(message.toString()).isIn(1, 2);
        return message.toString().replace(folder + folder.getFileSystem().getSeparator(), "");
    }

    @Test
    void a_flag_beats_a_variable_which_beats_the_file() throws IOException {
        environment.put(
                "IBID_CONFIG", write("a.yaml", "data: d\ndatabase: file\nhttp: file:1\npeer: file:2\ntls: true\n"));
        environment.putAll(Map.of("IBID_HTTP", "variable:1", "IBID_DATABASE", "variable", "IBID_PEER", ""));
        CommandSpec serve = parse("serve", "--database=flag");
        assertThat(Stream.of("--database", "--http", "--peer", "--tls", "--data")
                        .map(flag -> text(serve, flag)))
                .containsExactly(
                        "flag",
                        "variable:1",
                        "file:2",
                        "true",
                        folder.resolve("d").toString());
        environment.put("IBID_TLS", "false");
        assertThat(text(parse("serve"), "--tls")).isEqualTo("false");
    }

    @Test
    void a_list_is_replaced_as_a_whole() throws IOException {
        String file = write("a.yaml", "data: d\nlisten: [a:1, a:2]\nconnect:\n  - b:1\n  - b:2\nsubscribe:\n");
        environment.put("IBID_CONNECT", "[\"c:1\", \"c:2\"]");
        CommandSpec peer = parse("peer", "--config", file);
        assertThat(text(peer, "--listen") + text(peer, "--connect")).isEqualTo("[a:1, a:2][c:1, c:2]");
        environment.put("IBID_CONNECT", "[::1]:4040");
        peer = parse("peer", "--config", file, "--listen", "d:1");
        assertThat(text(peer, "--listen") + text(peer, "--connect")).isEqualTo("[d:1][[::1]:4040]");
    }

    @Test
    void system_parameters_are_merged_by_name() throws IOException {
        String file = write("a.yaml", """
                data: d
                parameter:
                  dql_strict_mode: true
                  tombstone_ttl_hours: 1
                  days_between_reaping: 2
                  user_collection_sync_scopes: {drafts: LocalPeerOnly}
                """);
        environment.put("DITTO_DAYS_BETWEEN_REAPING", "3");
        List<SystemParameter> parameters = parse("serve", "--config", file, "--parameter", "tombstone_ttl_hours=9")
                .findOption("--parameter")
                .getValue();
        assertThat(Json.write(SystemParameter.toStruct(parameters)))
                .isEqualTo("{\"dql_strict_mode\":true,\"tombstone_ttl_hours\":9,"
                        + "\"user_collection_sync_scopes\":{\"drafts\":\"LocalPeerOnly\"}}");
    }

    @Test
    void subscriptions_have_typed_arguments() throws IOException {
        environment.put("SHOP", "north");
        String file = write("a.yaml", """
                data: d
                subscribe:
                  - SELECT * FROM menu
                  - query: SELECT * FROM orders WHERE shop = :shop
                    args:
                      shop: ${SHOP}
                      more: [7, "7", 1.5, True, no, null]
                """);
        List<SubscriptionQuery> queries =
                parse("peer", "--config", file).findOption("--subscribe").getValue();
        assertThat(queries)
                .containsExactly(
                        new SubscriptionQuery("SELECT * FROM menu", Value.Struct.EMPTY),
                        new SubscriptionQuery("SELECT * FROM orders WHERE shop = :shop", (Value.Struct)
                                Json.parse("{\"shop\":\"north\",\"more\":[7,\"7\",1.5,true,\"no\",null]}")));
    }

    @Test
    void secrets_come_from_files_and_variables_as_they_are_written() throws IOException {
        write("key", "\uFEFF" + SECRET + "\r\n");
        String file = write("a.yaml", "data: d\napi-key-file: key\ndev-token: |\n  007\n");
        CommandSpec serve = parse("serve", "--config", file);
        assertThat(text(serve, "--api-key") + " " + text(serve, "--dev-token")).isEqualTo(SECRET + " 007");

        Files.delete(folder.resolve("key")); // an overridden file is not read
        environment.put("IBID_OPERATOR_KEY", "--@x=y z");
        assertThat(text(parse("serve", "--config", file), "--api-key")).isEqualTo("--@x=y z");
        assertThat(text(parse("serve", "--config", file, "--api-key-file", write("other", "flag")), "--api-key"))
                .isEqualTo("flag");
    }

    @ParameterizedTest
    @CsvSource({"128, 64", "128, 76", "64, 64", "48, 64", "32, 64"})
    void a_base64_secret_may_be_wrapped_into_lines(int bytes, int width) throws IOException {
        String wrapped = Base64.getMimeEncoder(width, new byte[] {'\n'}).encodeToString(new byte[bytes]);
        String secret = Base64.getEncoder().encodeToString(new byte[bytes]);
        String file = write("secrets", wrapped + "\n" + wrapped + "\n");
        assertThat(text(parse("serve", "--data", "d", "--webhook-secret-file", file), "--webhook-secret"))
                .isEqualTo(List.of(secret, secret).toString());
    }

    @Test
    void a_no_break_space_is_a_space_outside_quotes() throws IOException {
        String yaml = "data:~d~\ndevice-name:\n~~'Till~1'~#~front\n".replace('~', '\u00A0');
        Path file = Files.writeString(folder.resolve("a.yaml"), yaml);
        assertThat(text(parse("peer", "--config", file.toString()), "--device-name"))
                .isEqualTo("Till\u00A01");
    }

    @Test
    void a_file_in_windows_1252_is_read() throws IOException {
        Path file = Files.writeString(
                folder.resolve("a.yaml"), "data: d\ndevice-name: Küche\n", StandardCharsets.ISO_8859_1);
        assertThat(text(parse("peer", "--config", file.toString()), "--device-name"))
                .isEqualTo("Küche");
    }

    @Test
    void a_parameter_takes_every_boolean_of_yaml() throws IOException {
        Path file = Files.writeString(folder.resolve("a.yaml"), "data: d\nparameter:\n  dql_strict_mode: TRUE\n");
        assertThat(text(parse("peer", "--config", file.toString()), "--parameter"))
                .contains("true");
    }

    @Test
    void a_file_that_windows_has_saved_is_read() throws IOException {
        Path file = Files.writeString(
                folder.resolve("a.yaml"), "\uFEFFdata: d\r\ndevice-name: Küche\r\n", StandardCharsets.UTF_16LE);
        assertThat(text(parse("peer", "--config", file.toString()), "--device-name"))
                .isEqualTo("Küche");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            api_key: SECRET                       | line 2: unknown key 'api_key'; the nearest known key is 'api-key'
            log:;  level: info                    | line 2: unknown key 'log'; the nearest known key is 'log-level'
            config: other.yaml                    | line 2: unknown key 'config'
            data: again                           | line 2: duplicate key 'data', which is already set in line 1
            http: [a, b]                          | line 2: http takes a single value, not a list
            http:                                 | line 2: http has no value
            http: 4080                            | line 2: --http 4080 is not a valid address
            listen:;  - 127.0.0.1:0;  - nowhere   | line 4: --listen nowhere is not a valid address
            listen:;  - host: 1                   | line 3: listen takes a list of plain values
            tls: yes                              | line 2: invalid value for tls: 'yes' is not a boolean
            log-format: xml                       | line 2: invalid value for log-format: expected one of
            drain-delay: -1                       | line 2: invalid value for drain-delay: expected whole seconds
            parameter:;  dql_strict_mod: true     | line 3: invalid value for parameter: unknown parameter 'dql_strict_mod', did you mean
            parameter:;  tombstone_ttl_hours: 0   | line 3: invalid value for parameter: tombstone_ttl_hours takes an integer from 1
            subscribe:;  - {query: x, arg: {}}    | line 3: invalid value for subscribe: expected a query
            subscribe:;  - {query: x, args: {a: 007}} | line 3: the value is ambiguous
            shared-key: ~/group.pem               | line 2: shared-key begins with ~, which only a shell expands
            api-key: ${UNSET}                     | line 2: the environment variable UNSET is not set
            api-key-file: absent                  | line 2: --api-key-file absent cannot be read: no such file
            api-key: SECRET;api-key-file: x       | line 3: set either api-key or api-key-file, not both
            api-key: "SECRET                      | line 2: invalid YAML
            api-key: *SECRET                      | line 2: invalid YAML: put a value
            api-key: !SECRET x                    | line 2: YAML tags are not supported
            api-key:SECRET;http: x                | line 3: invalid YAML
            ---;api-key: SECRET                   | line 2: invalid YAML: the file must hold a single document
            """)
    @Tag("slow")
    void a_mistake_is_refused_with_its_line(String lines, String expected) throws IOException {
        String file = write("a.yaml", "data: d\n" + lines.replace(';', '\n').replace("SECRET", SECRET));
        assertThat(rejection("peer", "--config", file))
                .startsWith("error: a.yaml, " + expected)
                .doesNotContain(SECRET);
        assertThat(folder.resolve("d")).doesNotExist();
    }

    @Test
    void a_bad_variable_is_named() {
        environment.putAll(Map.of("IBID_DATA", folder.toString(), "IBID_HTTP", "4080"));
        assertThat(rejection("serve")).startsWith("error: IBID_HTTP: --http 4080 is not a valid address");
        environment.put("IBID_LOG_LEVEL", "loud");
        assertThat(rejection("serve")).startsWith("error: IBID_LOG_LEVEL: invalid value for log-level");
    }

    @ParameterizedTest
    @CsvSource({
        "IBID_OPERATOR_KY, IBID_OPERATOR_KEY",
        "IBID_ARCHIV, IBID_ARCHIVE",
        "IBID_ENCRYPTION_KEY_FILE, IBID_ENCRYPTION_KEY"
    })
    void a_misspelled_variable_stops_the_start(String written, String meant) {
        environment.put(written, SECRET);
        assertThat(rejection("serve", "--data", "d"))
                .startsWith(
                        "error: the environment variable " + written + " has no effect; did you mean " + meant + "?");
    }

    @Test
    void the_variables_of_other_programs_do_not_stop_the_start() {
        environment.putAll(Map.of("IBID_TGZ", "x", "IBID_JAVA_OPTIONS", "-Xmx1g", "IBID_SERVICE_HOST", "x"));
        parse("serve", "--data", "d");
        assertThat(err.toString().lines())
                .containsExactly("warning: the environment variable IBID_TGZ has no effect; did you mean IBID_TLS?");
    }

    @Test
    void the_file_may_refer_to_a_variable_that_resembles_an_option() throws IOException {
        environment.put("IBID_ENCRYPTION_KEY_FILE", folder.resolve("key").toString());
        String file = write("a.yaml", "data: d\nencryption-key: ${IBID_ENCRYPTION_KEY_FILE}\n");
        assertThat(text(parse("serve", "--config", file), "--encryption-key")).endsWith("key");
    }

    @Test
    void the_api_key_of_the_client_commands_does_not_stop_a_peer_without_http() {
        environment.put("IBID_API_KEY", SECRET);
        assertThat(rejection("peer", "--data", folder.toString(), "--listen", "nowhere"))
                .startsWith("error: --listen");
    }

    @ParameterizedTest
    @CsvSource({"serve", "peer"})
    void the_api_key_of_the_client_commands_never_becomes_the_operator_key(String command) throws IOException {
        environment.put("IBID_API_KEY", SECRET);
        assertThat(text(parse(command, "--data", "d"), "--api-key")).isEqualTo("null");
        String file = write("a.yaml", "data: d\napi-key: from-the-file\n");
        assertThat(text(parse(command, "--config", file), "--api-key")).isEqualTo("from-the-file");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void a_mapping_may_name_files() throws IOException {
        String file = write("a.yaml", "data: d\noidc-permissions: {staff: a=b.json}\noidc-audience: {staff: 007}\n");
        CommandSpec serve = parse("serve", "--config", file);
        assertThat(text(serve, "--oidc-permissions")).isEqualTo("[staff=" + folder.resolve("a=b.json") + "]");
        assertThat(text(serve, "--oidc-audience")).isEqualTo("[staff=007]");
    }

    @Test
    void a_list_in_a_mapping_repeats_its_name() throws IOException {
        String file = write("a.yaml", "data: d\noidc-audience: {sso: [android, desktop], other: web}\n");
        assertThat(text(parse("serve", "--config", file), "--oidc-audience"))
                .isEqualTo("[sso=android, sso=desktop, other=web]");
        assertThat(text(parse("serve", "--config", file, "--oidc-audience=sso=ios"), "--oidc-audience"))
                .isEqualTo("[other=web, sso=ios]");
    }

    @Test
    void the_sample_configurations_load() throws IOException {
        for (String secret : List.of("api-key", "webhook-secret", "login")) {
            write(secret, "shops:" + SECRET);
        }
        for (Map.Entry<String, String> sample :
                Map.of("serve", "server.yaml", "peer", "edge.yaml").entrySet()) {
            String text = Files.readString(Path.of("../examples/deploy", sample.getValue()));
            CommandSpec command = parse(sample.getKey(), "--config", write(sample.getValue(), text));
            assertThat(text(command, "--data")).isEqualTo("/var/lib/ibid");
            assertThat(text(command, "--schema"))
                    .isEqualTo(folder.resolve("schema.dql").toString());
        }
        assertThat(SchemaFile.read(Path.of("../examples/deploy/schema.dql")).collections())
                .containsKeys("orders", "menu");
    }

    @ParameterizedTest
    @ValueSource(strings = {"serve", "peer"})
    void a_schema_that_cannot_be_used_stops_the_start_before_a_folder_is_created(String command) throws IOException {
        environment.put("IBID_CONFIG", write("a.yaml", "data: d\nschema: app.dql\n"));
        assertThat(rejection(command)).contains("cannot read the schema app.dql");
        write("app.dql", "-- nothing yet");
        assertThat(rejection(command)).contains("app.dql declares no collection");
        write("app.dql", "COLLECTION work (\n  likes COUNTR)");
        assertThat(rejection(command)).contains("app.dql: ", "COUNTR", "line 2");
        write("app.dql", "COLLECTION work (likes COUNTER)");
        assertThat(rejection(command, "--parameter", "SCHEMA=COLLECTION work (likes INTEGER)"))
                .contains("--schema cannot be combined with --parameter schema");
        assertThat(folder.resolve("d")).doesNotExist();
    }

    @Test
    void the_containers_archive_to_a_volume_of_their_own() throws IOException {
        assertThat(Files.readString(Path.of("../examples/deploy/Containerfile")))
                .containsPattern("VOLUME .*/var/archive/ibid")
                .containsPattern("CMD .*\"--archive\", \"/var/archive/ibid\"");
        assertThat(Files.readString(Path.of("../examples/deploy/kubernetes.yaml")))
                .contains(
                        "- --archive=/var/archive/ibid",
                        "{name: archive, mountPath: /var/archive/ibid}",
                        "metadata: {name: archive}");
    }

    @Test
    void each_probe_of_the_kubernetes_sample_uses_tls() throws IOException {
        String sample = Files.readString(Path.of("../examples/deploy/kubernetes.yaml"));
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            assertThat(sample).containsPattern(probe + ":.*\\s+httpGet: \\{scheme: HTTPS, .*path: /(health|ready)}");
        }
    }
}
