package io.ibid.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.ContentDigest;
import io.ibid.core.threshold.TransferThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import java.io.ByteArrayInputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AttachmentUploadTest {
    private static final String BYTES = "application/octet-stream";

    private static RealServer server;
    private static HttpClient client;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = new RealServer(folder);
        client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    private static HttpResponse<String> upload(String key, String type, byte[] content) throws Exception {
        return client.send(
                HttpRequest.newBuilder(server.uri("/api/v5/attachments/upload"))
                        .header("Authorization", "Bearer " + key)
                        .header("Content-Type", type)
                        .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(content)))
                        .build(),
                BodyHandlers.ofString());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 65_536, 200_001})
    void an_uploaded_content_is_served_under_its_id(int length) throws Exception {
        byte[] content = new byte[length];
        new Random(length).nextBytes(content);
        ContentDigest digest = new ContentDigest();
        digest.update(content);
        String id = digest.finish().toString();

        assertThat(Json.parse(upload(RealServer.KEY, BYTES, content).body()))
                .isEqualTo(Value.Struct.builder()
                        .put("id", Value.of(id))
                        .put("len", Value.of(length))
                        .build());
        HttpRequest download = HttpRequest.newBuilder(server.uri("/api/v5/attachments/" + id))
                .header("Authorization", "Bearer " + RealServer.KEY)
                .build();
        assertThat(client.send(download, BodyHandlers.ofByteArray()).body()).isEqualTo(content);
    }

    @Test
    @Tag("slow")
    void a_content_may_be_as_large_as_the_limit() throws Exception {
        an_uploaded_content_is_served_under_its_id(TransferThreshold.UPLOAD_BYTES.intValue());
        assertThat(upload(RealServer.KEY, BYTES, new byte[TransferThreshold.UPLOAD_BYTES.intValue() + 1])
                        .body())
                .contains("the attachment is larger than the limit of 64 MiB");
    }

    @Test
    void an_upload_needs_the_key_and_bare_bytes() throws Exception {
        assertThat(upload("another-key-of-some-length", BYTES, new byte[1]).statusCode())
                .isEqualTo(401);
        HttpResponse<String> form = upload(RealServer.KEY, "multipart/form-data; boundary=x", new byte[1]);
        assertThat(form.statusCode()).isEqualTo(415);
        assertThat(form.body()).contains(BYTES);
    }
}
