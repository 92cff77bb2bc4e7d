package io.ibid.server.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.http.Rejection;
import io.ibid.testkit.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An input is the parameters of a form's Content-Type on one line, and then its body. */
class MultipartJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        String note = "--b\r\nContent-Disposition: form-data; name=\"note\"\r\n\r\nhello\r\n";
        String file = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.png\"\r\n";
        return Stream.of(
                        file + "Content-Type: image/png\r\n\r\ncontent\r\n",
                        note + file + "Content-Transfer-Encoding: base64\r\n\r\nAQID\r\n",
                        file + "Content-Transfer-Encoding: quoted-printable\r\n\r\na=20b=\r\nc\r\n" + note)
                .map(parts -> ("boundary=\"b\"; charset=utf-8\n" + parts + "--b--\r\n").getBytes(ISO_8859_1))
                .toList();
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        String[] lines = new String(input, ISO_8859_1).split("[\r\n]", 2);
        InputStream body = new ByteArrayInputStream(lines[lines.length - 1].getBytes(ISO_8859_1));
        try (InputStream file = new MultipartFile(body, "multipart/form-data; " + lines[0])) {
            file.readAllBytes();
            return true;
        } catch (Rejection rejected) {
            assertThat(rejected.failure().status()).isEqualTo(400);
            return false;
        }
    }

    private boolean acceptsPart(String part) throws IOException {
        return accepts(("boundary=b\n--b\r\n" + part + "\r\n--b--\r\n").getBytes(ISO_8859_1));
    }

    @Test
    void a_file_that_is_not_in_its_transfer_encoding_is_rejected() throws IOException {
        assertThat(acceptsPart(
                        "Content-Disposition: form-data; name=file\r\nContent-Transfer-Encoding: base64\r\n\r\nAQ\\]"))
                .isFalse();
    }
}
