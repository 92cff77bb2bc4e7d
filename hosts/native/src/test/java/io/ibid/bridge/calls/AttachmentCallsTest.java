package io.ibid.bridge.calls;

import static io.ibid.bridge.calls.Devices.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Attachments from and to files, and the lifetime of their handles. */
@Tag("slow")
class AttachmentCallsTest {
    @TempDir
    private Path folder;

    private TestClient till;

    @BeforeEach
    void open() {
        till = new TestClient(folder.resolve("till"), Value.Struct.EMPTY);
    }

    @AfterEach
    void close() {
        till.close();
    }

    private TestClient.Sent send(String method, Path path) {
        return till.send(
                "a", method, Value.Struct.EMPTY.with("handle", Value.of(7)).with("path", Value.of(path.toString())));
    }

    private static String code(TestClient.Sent call) {
        return ((Value.Text) call.error().get("code")).value();
    }

    @Test
    void eachFailureOfAFileHasTheCodeOfTheJavaSdk() throws IOException {
        Path photo = folder.resolve("photo.jpg");
        assertThat(code(send("attachments.create", photo))).isEqualTo("store/attachment-file-not-found");

        Files.writeString(photo, "pixels");
        assertThat(field(send("attachments.create", photo).reply(), "len")).isEqualTo(Value.of(6));
        assertThat(code(send("attachments.create", photo))).isEqualTo("validation/invalid");
        assertThat(code(send("attachments.copy", photo))).isEqualTo("io/already-exists");
        assertThat(code(send("attachments.copy", folder.resolve("no/copy.jpg"))))
                .isEqualTo("io/not-found");

        TestClient.Sent copy = send("attachments.copy", folder.resolve("copy.jpg"));
        till.send("attachments.release", "{'handle': 7}");
        copy.reply();
        assertThat(folder.resolve("copy.jpg")).hasContent("pixels");
        assertThat(code(send("attachments.copy", folder.resolve("late.jpg")))).isEqualTo("store/attachment-not-found");
    }

    @Test
    void aCancelledFetchFreesItsHandle() {
        String token = "{'id': '" + "A".repeat(43) + "', 'len': 5}";
        till.send("attachments.fetch", "{'handle': 7, 'token': " + token + "}").cancel();
        Value.Struct reuse =
                Value.Struct.EMPTY.with("handle", Value.of(7)).with("bytes", new Value.Binary(new byte[1]));
        assertThat(field(till.send("a", "attachments.create", reuse).reply(), "len"))
                .isEqualTo(Value.of(1));
    }

    @Test
    void aHandleThatIsReleasedBeforeItsReplyStaysReleased() throws IOException {
        TestClient.Sent create = send("attachments.create", Files.writeString(folder.resolve("photo.jpg"), "pixels"));
        till.send("attachments.release", "{'handle': 7}");
        create.reply();
        assertThat(code(till.send("attachments.read", "{'handle': 7}"))).isEqualTo("store/attachment-not-found");
    }

    @Test
    @Tag("long")
    void oneCallReadsAtMost64MiB() throws IOException {
        Path film = folder.resolve("film.mp4");
        try (RandomAccessFile file = new RandomAccessFile(film.toFile(), "rw")) {
            file.setLength((64 << 20) + 1);
        }
        send("attachments.create", film).reply();

        assertThat(Json.write(till.send("attachments.read", "{'handle': 7}").error()))
                .contains("validation/invalid", "in parts");
        Value rest = field(
                till.send("attachments.read", "{'handle': 7, 'offset': 1}").reply(), "$text");
        assertThat(((Value.Text) rest).value().length()).isEqualTo(64 << 20);
    }
}
