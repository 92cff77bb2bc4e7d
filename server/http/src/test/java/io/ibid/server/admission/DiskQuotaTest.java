package io.ibid.server.admission;

import static io.ibid.server.RealServer.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class DiskQuotaTest {
    private final Random random = new Random(1);

    @TempDir
    Path folder;

    private byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private String text() {
        return Base64.getEncoder().encodeToString(noise(75_000));
    }

    private HttpResponse<String> insert(Tenant tenant, int id) {
        return tenant.run(KEY, "INSERT INTO notes DOCUMENTS ({'_id': " + id + ", 'text': '" + text() + "'})");
    }

    @Test
    void a_full_database_rejects_what_adds_data_until_deletions_make_space() throws Exception {
        try (RealServer server = new RealServer(folder)) {
            Tenant tenant = Tenant.create(server, "a");
            tenant.setLimits("{'diskBytes': 2000000}");
            int stored = 0;
            while (stored < 40 && insert(tenant, stored).statusCode() == 200) {
                stored++;
            }
            assertThat(stored).isBetween(15, 27);
            assertThat(insert(new Tenant(server, "demo"), 1).statusCode()).isEqualTo(200);
            tenant.setLimits("{'diskBytes': 1000000}");
        }
        try (RealServer server = new RealServer(folder)) {
            Tenant tenant = new Tenant(server, "a");
            String upsert = "{'commands': [{'method': 'upsert', 'collection': 'c', 'id': 1, 'value': {}}]}";
            assertThat(List.of(
                            insert(tenant, 100),
                            tenant.run(KEY, "UPDATE notes SET more = 1"),
                            tenant.run(KEY, "CREATE INDEX i ON notes (more)"),
                            server.call("POST", tenant.path("store/write"), upsert),
                            server.call("POST", tenant.path("import?collection=c&name=c.json"), "[{'_id': 1}]")))
                    .allSatisfy(rejected -> assertThat(rejected.statusCode() + rejected.body())
                            .startsWith("507")
                            .contains("disk quota of 1000000 bytes"));
            try (RawConnection upload = tenant.open(KEY, "POST", "attachments/upload", "Content-Length: 2\r\n\r\nhi")) {
                assertThat(upload.response()).contains(" 507 ", "store/quota-exceeded");
            }
            tenant.key("late", "read");
            tenant.revoke("late");
            String revocation = "{'filter': 'userID = :user', 'args': {'user': 'ann'}}";
            assertThat(server.call("POST", tenant.path("auth/revocations"), revocation)
                            .statusCode())
                    .isEqualTo(200);
            assertThat(Stream.of(
                            "SELECT _id FROM notes",
                            "UPDATE notes UNSET text WHERE _id = 0",
                            "DELETE FROM notes WHERE _id < 7",
                            "EVICT FROM notes WHERE _id > 8"))
                    .allSatisfy(statement ->
                            assertThat(tenant.run(KEY, statement).statusCode()).isEqualTo(200));
            Wait.until(() -> insert(tenant, 100).statusCode() == 200);
        }
    }

    @Test
    void a_device_keeps_its_changes_and_attachments_until_there_is_space() {
        try (RealServer server = new RealServer(folder);
                OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            Tenant tenant = new Tenant(server, "demo");
            server.execute("INSERT INTO notes DOCUMENTS ({'_id': 'old'})");
            tenant.setLimits("{'diskBytes': 1}");
            device.subscribe("SELECT * FROM notes", Value.Struct.EMPTY);
            device.sync().start(List.of(), server.database.sync().listening());
            Wait.until(() -> run(device, "DELETE FROM notes WHERE _id = 'old'") == 1);
            Wait.until(() -> !server.execute("SELECT * FROM notes").body().contains("old"));

            try (HeldBlob photo = device.attachments().add(new ByteArrayInputStream(noise(2_000_000)))) {
                run(
                        device,
                        "INSERT INTO COLLECTION notes (photo ATTACHMENT) DOCUMENTS ({'_id': 'new', 'photo': {'id': '"
                                + photo.id() + "', 'len': 2000000, 'metadata': {}}})");
                Wait.until(() -> server.database.diskQuota().rejections() > 0);
                assertThat(server.execute("SELECT * FROM notes").body()).doesNotContain("new");

                tenant.setLimits("{'diskBytes': 1000000}");
                long rejections = server.database.diskQuota().rejections();
                Wait.until(() -> server.execute("SELECT * FROM notes").body().contains("new"));
                Wait.until(() -> server.database.diskQuota().rejections() > rejections);
                String download = tenant.path("attachments/" + photo.id());
                assertThat(server.call("HEAD", download, null).statusCode()).isEqualTo(404);

                tenant.setLimits("{'diskBytes': 3000000}");
                Wait.until(() -> server.call("HEAD", download, null).statusCode() == 200);
                assertThat(tenant.used("diskBytes")).isBetween(2_000_000L, 3_000_000L);
            }
        }
    }

    private static int run(OpenDatabase device, String statement) {
        try (Execution execution = device.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.mutatedIds().size();
        }
    }
}
