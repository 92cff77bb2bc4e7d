package io.ibid.acceptance.operations;

import static io.ibid.acceptance.operations.RunningServer.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.Main;
import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.cluster.archive.ContinuousArchive;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.removal.LoginOnDevice;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.table.SetupSql;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code ibid undo} against a server with an archive in a folder. */
@Tag("slow")
class UndoCommandTest {
    private static final String COUNTED = "COLLECTION products (stock COUNTER)";

    @TempDir
    private Path folder;

    private ContinuousArchive archive;
    private RunningServer server;

    @BeforeEach
    void start() throws Exception {
        DatabaseOptions main = DatabaseOptions.server(folder.resolve("data/demo"), "demo");
        archive = ContinuousArchive.open(
                new ArchiveSettings(
                                () -> new FolderStore(folder.resolve("archive")), ArchiveSettings.STANDARD_RETENTION)
                        .synchronous(Wait.LIMIT),
                main);
        server = new RunningServer(main.recordedBy(archive), options -> options.archive(archive));
        write(
                server.database,
                "INSERT INTO " + COUNTED + " DOCUMENTS ({'_id': 1, 'name': 'tea', 'price': 3, 'stock': 100}),"
                        + " ({'_id': 2, 'name': 'jam', 'price': 3, 'stock': 100})");
    }

    @AfterEach
    void stop() {
        server.close();
        archive.close();
    }

    @Test
    void the_edits_of_tills_count_whether_they_connect_before_the_undo_or_after_it() throws Exception {
        server.database.sync().start(List.of("127.0.0.1:0"), List.of());
        try (OpenDatabase b = till();
                OpenDatabase c = till()) {
            c.sync().start(List.of(), server.database.sync().listening());
            Wait.until(() -> products(c), rows -> rows.size() == 2);
            sync(c, write(c, "UPDATE " + COUNTED + " APPLY stock INCREMENT BY -3 WHERE _id = 2"));
            b.sync().start(List.of(), server.database.sync().listening());
            Wait.until(() -> products(b), rows -> rows.size() == 2);
            b.sync().stop();

            long ofB = write(b, "UPDATE products SET price = 4 WHERE _id = 1");
            write(c, "UPDATE products SET price = 5 WHERE _id = 2");
            long ofC = write(c, "UPDATE " + COUNTED + " APPLY stock INCREMENT BY -7 WHERE _id = 2");
            long mistake = write(server.database, "DELETE FROM products WHERE true");
            b.sync().start(List.of(), server.database.sync().listening());
            Wait.until(() -> b.sync().hasArrived(ofB, null));
            String span = "--from " + mistake + " --to " + server.database.publishedCommit();

            assertThat(undo(0, "--from " + mistake)).contains("server", "products", "several origins");
            assertThat(undo(1, span + " --apply")).contains("nothing was undone", "--origin");
            assertThat(undo(0, span + " --origin server")).contains("products: 2 restored", "nothing is written yet");
            assertThat(products(server.database)).isEmpty();
            assertThat(undo(0, span + " --origin server --apply")).contains("undone in 2 documents");

            c.sync().start(List.of(), server.database.sync().listening());
            Wait.until(() -> c.sync().hasArrived(ofC, null));
            List<String> expected = List.of(
                    "{\"_id\":1,\"name\":\"tea\",\"price\":4,\"stock\":100}",
                    "{\"_id\":2,\"name\":\"jam\",\"price\":5,\"stock\":90}");
            Stream.of(server.database, b, c).forEach(peer -> Wait.until(() -> products(peer), expected::equals));
            assertThat(undo(0, span + " --origin server --apply")).contains("2 already undone", "nothing to undo");
            assertThat(products(server.database)).isEqualTo(expected);
        }
        assertThat(server.audit("", KEY).stream().map(Json::write))
                .anyMatch(entry -> entry.contains("\"undo\"") && entry.contains("\"written\":2"));
    }

    @Test
    void the_preview_shows_declared_lists_as_arrays() {
        write(server.database, "ALTER SYSTEM SET schema = 'COLLECTION menus (dishes LIST OF STRING)'");
        write(server.database, "INSERT INTO menus DOCUMENTS ({'_id': 1, 'dishes': ['soup', 'pie']})");
        long mistake = write(server.database, "UPDATE menus SET dishes = ['soup'] WHERE _id = 1");

        assertThat(undo(0, "--from " + mistake + " --to " + mistake))
                .contains("menus 1: {\"dishes\":[\"soup\"]} -> {\"dishes\":[\"soup\",\"pie\"]}");
    }

    @Test
    void a_removed_member_returns_only_if_the_undo_names_the_collection() throws Exception {
        PermissionsTemplate template = PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse("""
                {"sets": [{"name": "mine", "query": "SELECT product FROM members WHERE _id = :user"}],
                 "read": {"queriesByCollection": {"products": ["_id IN {{mine}}"]}}}"""));
        Grant grant = new Grant("dan", Permissions.ALL, Value.Struct.EMPTY, /* isServer= */ false, 0, Grant.NEVER);
        LoginOnDevice login = new LoginOnDevice(PeerKey.parse(server.database.peerKey()), null, grant, template, 0);
        Database core = server.database.engine().database();
        server.database
                .localState()
                .awaitDurable(done -> core.sync().loginRecorder().record(login, done));
        write(server.database, "INSERT INTO members DOCUMENTS ({'_id': 'dan', 'product': 1})");
        long mistake = write(server.database, "DELETE FROM products WHERE true");
        long removal = write(server.database, "DELETE FROM members WHERE true");
        String span = "--from " + mistake + " --to " + removal;

        assertThat(undo(0, "--from " + removal)).contains("no commit", "members: left out");
        assertThat(undo(0, "--from " + mistake + " --to " + mistake)).doesNotContain("members");
        assertThat(undo(0, span + " --collection products")).doesNotContain("permissions");
        assertThat(undo(0, span + " --apply")).contains("members: left out").doesNotContain("products: left out");
        assertThat(products(server.database)).isNotEmpty();
        assertThat(rows(server.database, "SELECT * FROM members")).isEmpty();

        assertThat(undo(0, span + " --collection members --apply")).contains("members: permissions depend");
        assertThat(rows(server.database, "SELECT * FROM members")).hasSize(1);
    }

    @Test
    @Tag("long")
    void an_undo_of_a_time_span_can_be_limited_to_a_collection() throws Exception {
        write(server.database, "INSERT INTO notes DOCUMENTS ({'_id': 1})");
        List<String> before = products(server.database);
        Instant from = nextInstant();
        write(server.database, "UPDATE " + COUNTED + " APPLY stock RESTART WITH 0 WHERE true");
        write(server.database, "DELETE FROM notes WHERE true");
        String span = "--from " + from + " --to " + nextInstant();

        assertThat(undo(1, span + " --collection product")).contains("never had a collection \"product\"");
        assertThat(undo(1, span + " --origin sever --apply")).contains("has the origin sever", "server");
        assertThat(undo(1, "--from yesterday")).contains("a time with a zone");
        assertThat(undo(1, "--from 3 --to 2")).contains("ends before it begins");
        assertThat(undo(1, "--from 2001-01-01T00:00:00Z")).contains("the earliest time");
        assertThat(undo(2, "--from 2 --apply")).contains("--apply needs --to");
        assertThat(server.send("POST", "/api/v5/undo", KEY, "{\"from\":999}").statusCode())
                .isEqualTo(400);
        HttpResponse<String> preview = server.send("POST", "/api/v5/undo", KEY, "{\"from\":\"" + from + "\"}");
        assertThat(preview.body()).contains("\"changed\":3", "\"applied\":false");

        assertThat(undo(0, span + " --collection products --apply")).contains("products: 2 reverted");
        assertThat(products(server.database)).isEqualTo(before);
        assertThat(rows(server.database, "SELECT * FROM notes")).isEmpty();
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"restore", "omit"})
    void erased_attachments_come_back_only_on_request(String choice) throws Exception {
        List<AttachmentId> photos = List.of(attach(1, 100), attach(2, 300_000));
        long mistake = write(server.database, "DELETE FROM products WHERE true");
        for (AttachmentId photo : photos) {
            assertThat(server.send("DELETE", "/api/v5/attachments/" + photo, KEY, "")
                            .statusCode())
                    .isEqualTo(200);
        }
        String command = "--from " + mistake + " --to " + mistake + " --apply";
        assertThat(undo(1, command)).contains("nothing was undone", "--erased-attachments");
        assertThat(undo(0, command + " --erased-attachments " + choice)).contains("2 restored");

        boolean isRestored = choice.equals("restore");
        assertThat(products(server.database)).hasSize(2).allMatch(row -> row.contains("photo") == isRestored);
        for (AttachmentId photo : photos) {
            assertThat(server.get("/api/v5/attachments/" + photo, KEY).statusCode())
                    .isEqualTo(isRestored ? 200 : 404);
        }
    }

    @Test
    @Tag("long")
    void an_undo_must_leave_out_a_read_only_table() throws Exception {
        Programs.require("postgres", LocalPostgres.find());
        try (LocalPostgres postgres = LocalPostgres.create("fsync=off")) {
            postgres.sql("postgres", """
                    CREATE ROLE shop LOGIN REPLICATION PASSWORD 'secret';
                    CREATE TABLE members (id int PRIMARY KEY); INSERT INTO members VALUES (1);
                    CREATE TABLE orders (id serial PRIMARY KEY, changed timestamptz);
                    CREATE TABLE lines (id serial PRIMARY KEY, parent int UNIQUE REFERENCES orders ON DELETE CASCADE);
                    CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.changed = now(); RETURN NEW; END $$;
                    CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON orders FOR EACH ROW EXECUTE FUNCTION stamp();
                    INSERT INTO orders SELECT FROM generate_series(1, 5000); INSERT INTO lines (parent) SELECT id FROM orders;
                    """ + SetupSql.of("shop", "shop", List.of("orders", "lines"), List.of("members")));
            String connector = """
                    {"name": "shop", "postgres": "%s", "password": "secret", "tables": ["orders", "lines"], "readOnly": ["members"]}
                    """.formatted(postgres.url("postgres").replace("//postgres@", "//shop@"));
            assertThat(server.send("POST", "/api/v5/connectors", KEY, connector).body())
                    .contains("state");
            Wait.until(() -> server.get("/api/v5/connectors/shop", KEY).body().contains("streaming"));
            long first = server.database.publishedCommit() + 1;
            postgres.sql("postgres", "DELETE FROM members");
            Wait.until(() -> rows(server.database, "SELECT * FROM members").isEmpty());
            String span =
                    "--origin all --from " + first + " --to " + write(server.database, "DELETE FROM orders WHERE true");

            String others = " --collection lines --collection orders";
            assertThat(undo(1, span)).contains("members: the table is read-only", "own backup", others);
            assertThat(undo(1, span + " --force members --apply")).contains("nothing was undone");
            assertThat(undo(0, span + others + " --apply")).contains("undone in 10,000 documents");
            assertThat(postgres.sql("postgres", "SELECT count(*) FROM lines")).contains("5000");
        }
    }

    private AttachmentId attach(int product, int bytes) {
        byte[] content = new byte[bytes];
        Arrays.fill(content, (byte) 'a');
        try (HeldBlob blob = server.database.attachments().add(new ByteArrayInputStream(content))) {
            String token = Json.write(AttachmentToken.of(blob.id(), bytes, Value.Struct.EMPTY));
            write(
                    server.database,
                    "UPDATE COLLECTION products (photo ATTACHMENT) SET photo = " + token.replace('"', '\'')
                            + " WHERE _id = " + product);
            return blob.id();
        }
    }

    /** Returns a time that lies after every earlier write, and before every later one. */
    private static Instant nextInstant() {
        Instant time = Instant.now().plusMillis(2);
        Wait.until(() -> Instant.now().isAfter(time.plusMillis(2)));
        return time;
    }

    private String undo(int exitCode, String options) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        String[] words = ("undo --url " + server.url() + " --api-key " + KEY + " " + options).split(" ");
        assertThat(Main.run(writer, writer, words)).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }

    private static OpenDatabase till() {
        OpenDatabase till = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
        till.subscribe("SELECT * FROM products", Value.Struct.EMPTY);
        till.sync().expectRemotePeer(true);
        return till;
    }

    /** Waits until a commit of a connected till has arrived, and disconnects the till. */
    private static void sync(OpenDatabase till, long commit) {
        Wait.until(() -> till.sync().hasArrived(commit, null));
        till.sync().stop();
    }

    private static List<String> products(OpenDatabase peer) {
        return rows(peer, "SELECT * FROM products ORDER BY _id");
    }

    private static List<String> rows(OpenDatabase peer, String query) {
        List<String> rows = new ArrayList<>();
        try (Execution execution = peer.execute(query, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            for (ResultRow row = execution.next(); row != null; row = execution.next()) {
                rows.add(Json.write(row.value()));
            }
        }
        return rows;
    }

    private static long write(OpenDatabase peer, String statement) {
        try (Execution execution = peer.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.commitId();
        }
    }
}
