package io.ibid.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoFactory;
import io.ibid.cli.options.EncryptionKeyFile;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Sha256;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.Command;
import io.ibid.testkit.Planted;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands on encrypted folders and backups. In a command line, {@code @name} is a file of the test. */
@Tag("slow")
final class EncryptionCommandsTest {
    private static final String API_KEY = "0123456789abcdef";
    private static final String SECRET = "planted_secret";
    private static final String PHOTO = SECRET.repeat(19_000);
    private static final String INSERT = "INSERT INTO notes DOCUMENTS ({'_id': '" + SECRET + "'})";
    private static final String SELECT = "SELECT * FROM notes";

    @TempDir
    Path root;

    @BeforeEach
    void makeKeys() {
        ok("keygen --encryption @a.key");
        ok("keygen --encryption @b.key");
    }

    private String[] words(String line, String... more) {
        return Stream.concat(
                        Stream.of(line.split(" "))
                                .map(word -> word.startsWith("@")
                                        ? root.resolve(word.substring(1)).toString()
                                        : word),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private String ibid(int code, String line, String... more) {
        StringWriter out = new StringWriter();
        assertThat(Main.run(new PrintWriter(out), new PrintWriter(out), words(line, more)))
                .as(out::toString)
                .isEqualTo(code);
        return out.toString();
    }

    private String ok(String line, String... more) {
        return ibid(0, line, more);
    }

    private void assertUnreadable(String... names) {
        for (String name : names) {
            assertThat(root.resolve(name)).exists();
            assertThat(Planted.filesWith(root.resolve(name), SECRET, "PRIVATE KEY", "CERTIFICATE"))
                    .isEmpty();
        }
    }

    /** A server in this process. */
    private final class Served implements AutoCloseable {
        final OpenDatabase database;
        final Server server;

        Served(String data, String keyFile) {
            EncryptionKey key = keyFile == null ? null : EncryptionKeyFile.read("key", root.resolve(keyFile));
            database =
                    OpenDatabase.open(DatabaseOptions.server(root.resolve(data).resolve("demo"), "demo")
                            .encryptedWith(key));
            server = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(API_KEY));
        }

        String at() {
            return " --url http://127.0.0.1:" + server.port() + " --api-key " + API_KEY;
        }

        @Override
        public void close() {
            server.close();
            database.close();
        }
    }

    @Test
    void a_servers_data_survives_each_change_of_encryption() throws IOException {
        try (Served plain = new Served("data", null)) {
            ok("databases create shop" + plain.at());
            ok("keys create " + SECRET + " --role read" + plain.at());
            ok("dql --database shop" + plain.at(), INSERT);
            assertThat(ibid(1, "backup @plain --encryption-key @a.key" + plain.at()))
                    .contains("is not encrypted");
            assertThat(ibid(2, "dql --encryption-key @a.key" + plain.at(), SELECT))
                    .contains("--data");
            ok("backup @plain" + plain.at());
        }
        assertThat(Planted.filesWith(root.resolve("plain"), SECRET)).isNotEmpty();
        assertThat(ibid(1, "check --data @data --encryption-key @a.key")).contains("--new-encryption-key");
        ok("convert --data @data --new-encryption-key @a.key");
        byte[] underOldKey = Files.readAllBytes(root.resolve("data/demo/ditto_auth/certificate_authority.pem"));
        ok("convert --data @data --database shop --encryption-key @a.key --new-encryption-key @b.key");
        assertThat(ok("convert --data @data --encryption-key @a.key --new-encryption-key @b.key"))
                .contains("rotated", "already has");
        assertThat(Files.readAllBytes(root.resolve("data/demo/ditto_auth/certificate_authority.pem")))
                .as("a rotation rewrites the files with a new data key")
                .isNotEqualTo(underOldKey);
        assertThat(ibid(1, "check --salvage --data @data --encryption-key @a.key"))
                .contains("another key");
        assertThat(ok("decrypt @data/demo/ditto_logs/audit.jsonl --encryption-key @b.key"))
                .contains(SECRET);

        ok("backup @offline --data @data --encryption-key @b.key");
        try (Served served = new Served("data", "b.key")) {
            ok("backup @online" + served.at());
        }
        assertUnreadable("data", "offline", "online");
        assertThat(ibid(1, "restore @online --data @none")).contains("--encryption-key");
        assertThat(ibid(1, "restore @online --data @none --encryption-key @a.key"))
                .contains("another key");
        for (String backup : List.of("plain", "offline", "online")) {
            ok("restore @" + backup + " --data @from-" + backup + " --encryption-key @b.key --void-credentials");
            assertUnreadable("from-" + backup);
            assertServesAll("from-" + backup, "b.key");
        }

        assertThat(ibid(1, "convert --data @data --encryption-key @b.key --to rocksdb"))
                .contains("--decrypt");
        ok("convert --data @data --encryption-key @b.key --to rocksdb --decrypt");
        assertServesAll("data", null);
    }

    private void assertServesAll(String data, String keyFile) {
        try (Served served = new Served(data, keyFile)) {
            assertThat(ok("dql --database shop" + served.at(), SELECT)).contains(SECRET);
            assertThat(ok("audit --format json" + served.at())).contains(SECRET);
        }
    }

    @Test
    @Tag("long")
    void a_killed_server_and_its_device_leave_nothing_readable() throws Exception {
        Path log = root.resolve("server.log");
        Path temporary = Files.createDirectory(root.resolve("tmp"));
        Process server = Command.java(Main.class, "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + temporary)
                .arguments((Object[]) words(
                        "serve --data @data --encryption-key @a.key --http 127.0.0.1:0 --peer 127.0.0.1:0",
                        "--api-key",
                        API_KEY,
                        "--dev-token",
                        SECRET))
                .outputTo(log)
                .start();
        try (HttpClient client = HttpClient.newHttpClient()) {
            Wait.explained(() -> Files.readString(log))
                    .untilTrue(() -> Files.readString(log).contains("database=demo"));
            URI url = URI.create(Files.readString(log).replaceAll("(?s).*ready http=(\\S+).*", "$1"));
            ok("databases create shop --url " + url + " --api-key " + API_KEY);
            try (Ditto device = device(url);
                    DittoAttachment photo =
                            device.store.newAttachment(new ByteArrayInputStream(PHOTO.getBytes(UTF_8)))) {
                device.store.execute(
                        "INSERT INTO notes DOCUMENTS (:d)", Map.of("d", Map.of("_id", SECRET, "photo", photo)));
                Wait.until(() -> send(client, url, "GET", "/attachments/" + photo.getId(), "")
                        .equals(PHOTO));
            }
            String rows = "note\r\n" + (SECRET.repeat(100) + "\r\n").repeat(200);
            assertThat(send(client, url, "POST", "/shop/api/v5/import?collection=rows&name=a.csv", rows))
                    .contains("imported 200");
            assertThat(send(client, url, "GET", "/shop/api/v5/export?collection=rows&format=csv", "")
                            .lines()
                            .skip(1))
                    .hasSize(200)
                    .allMatch(line -> line.endsWith(SECRET.repeat(100)));
            try (Socket upload = new Socket(url.getHost(), url.getPort())) {
                upload.getOutputStream()
                        .write(
                                ("POST /api/v5/import?collection=rows HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer "
                                                + API_KEY + "\r\nContent-Length: 9999999\r\n\r\n" + rows)
                                        .getBytes(UTF_8));
                Wait.until(() -> Stream.of(temporary.toFile().listFiles()).anyMatch(file -> file.length() > 100_000));
                server.destroyForcibly().waitFor();
            }
        } finally {
            server.destroyForcibly().waitFor();
        }
        assertUnreadable("data", "tmp", "device");
        assertThat(Planted.filesWith(root.resolve("device"), "development", "127.0.0.1"))
                .isEmpty();
        assertThat(root.resolve("device/ditto_auth/logins")).isNotEmptyFile();
        ok("check --data @data --encryption-key @a.key");
        ok("export @all.ibid --data @data --encryption-key @a.key");
        ok("import @all.ibid --data @copy --encryption-key @b.key");
        assertThat(ok("dql --format json --data @copy --encryption-key @b.key", SELECT))
                .contains(SECRET);
        assertUnreadable("copy");
    }

    private Ditto device(URI server) {
        Ditto device = DittoFactory.create(new DittoConfig.Builder("demo")
                .serverConnect(server)
                .persistenceDirectory(root.resolve("device"))
                .encryptionKey(DittoEncryptionKey.raw(new byte[32]))
                .build());
        device.getAuth()
                .setExpirationHandler((it, left) -> it.getAuth()
                        .login(SECRET, DittoAuthenticationProvider.development())
                        .thenRun(() -> {}));
        device.getSync().start();
        return device;
    }

    private static String send(HttpClient client, URI server, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(server.resolve(path))
                .header("Authorization", "Bearer " + API_KEY)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    @Test
    void an_altered_backup_is_rejected_although_its_checksum_is_right() throws IOException {
        ok("dql --data @data --encryption-key @a.key", INSERT);
        ok("backup @backup --data @data --encryption-key @a.key");
        byte[] bytes = Files.readAllBytes(root.resolve("backup"));
        bytes[new String(bytes, ISO_8859_1).indexOf("demo/store") + 60] ^= 1;
        int end = bytes.length - 64;
        String checksum = HexFormat.of().formatHex(Sha256.digest().digest(Arrays.copyOf(bytes, end)));
        Files.write(
                root.resolve("backup"),
                ByteBuffer.wrap(bytes).put(end, checksum.getBytes(UTF_8)).array());
        assertThat(ibid(1, "restore @backup --data @new --encryption-key @a.key"))
                .contains("demo/store", "altered");
        assertThat(root.resolve("new")).doesNotExist();
    }

    @Test
    void the_stored_folder_and_backup_open_whole() throws IOException {
        Path stored = Path.of("src/test/resources/io/ibid/cli/encrypted");
        Files.writeString(root.resolve("stored.key"), "0123456789abcdef".repeat(4));
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(stored.resolve("scheme-1-killed.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = root.resolve("killed").resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.copy(zip, file);
                }
            }
        }
        ok(
                "restore --data @restored --encryption-key @stored.key",
                stored.resolve("scheme-1.backup").toString());
        ok(
                "restore --data @released --encryption-key @stored.key",
                stored.resolve("0.3.0.backup").toString());
        AttachmentId id = AttachmentId.parse("RUGvP9spEOSRVpTOc04z6uU0NVgn6-mdyXvmCoEJFX0M6w");
        for (String data : List.of("killed", "restored", "released")) {
            ok("check --encryption-key @stored.key --data @" + data);
            try (Served served = new Served(data, "stored.key");
                    HeldBlob photo = served.database.attachments().find(id).orElseThrow()) {
                assertThat(ok("dql" + served.at(), "SELECT _id FROM notes WHERE n > 0"))
                        .contains("in a table", "in the journal");
                assertThat(ok("audit --format json" + served.at())).contains(SECRET);
                assertThat(photo.read(0, PHOTO.length())).isEqualTo(PHOTO.getBytes(UTF_8));
            }
        }
    }
}
