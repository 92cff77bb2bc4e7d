package io.ibid.server.api;

import io.ibid.server.http.BlockInputStream;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import java.io.IOException;
import java.io.InputStream;
import org.apache.james.mime4j.MimeException;
import org.apache.james.mime4j.MimeIOException;
import org.apache.james.mime4j.stream.EntityState;
import org.apache.james.mime4j.stream.Field;
import org.apache.james.mime4j.stream.MimeConfig;
import org.apache.james.mime4j.stream.MimeTokenStream;
import org.apache.james.mime4j.stream.RawField;
import org.apache.james.mime4j.stream.RawFieldParser;
import org.apache.james.mime4j.stream.RecursionMode;

/**
 * Streams the field {@code file} of a {@code multipart/form-data} body, and skips the other fields. The stream ends
 * only when the rest of the body has proved valid, so the file of a truncated form is never stored. A bad form throws a
 * {@link Rejection} with the status 400.
 */
final class MultipartFile extends BlockInputStream {
    private static final MimeConfig STRICT = MimeConfig.custom()
            .setStrictParsing(true)
            .setMaxContentLen(-1)
            .setMaxLineLen(8192)
            .build();

    private final MimeTokenStream form = new MimeTokenStream(STRICT);
    private InputStream file;

    /** Reads up to the first byte of the file. */
    MultipartFile(InputStream body, String contentType) throws IOException {
        form.parseHeadless(body, contentType);
        if (form.getState() != EntityState.T_START_MULTIPART) {
            throw invalid("its Content-Type names no boundary");
        }
        // A file that is itself a MIME message is stored as it is.
        form.setRecursionMode(RecursionMode.M_FLAT);
        if (!skipToFile()) {
            throw invalid("it has no field named file");
        }
        file = form.getDecodedInputStream();
    }

    /** Advances to the next field named {@code file}, and returns false if there is none. */
    private boolean skipToFile() throws IOException {
        try {
            boolean isFile = false;
            while (form.getState() != EntityState.T_END_OF_STREAM) {
                EntityState state = form.next();
                if (state == EntityState.T_FIELD) {
                    isFile |= namesFile(form.getField());
                } else if (state == EntityState.T_BODY && isFile) {
                    return true;
                }
            }
            return false;
        } catch (MimeException | MimeIOException e) {
            throw malformed();
        }
    }

    private static boolean namesFile(Field header) {
        return header.getName().equalsIgnoreCase("Content-Disposition")
                && RawFieldParser.DEFAULT
                        .parseRawBody(new RawField(header.getName(), header.getBody()))
                        .getParams()
                        .stream()
                        .anyMatch(parameter ->
                                parameter.getName().equalsIgnoreCase("name") && "file".equals(parameter.getValue()));
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count;
        try {
            count = file.read(bytes, offset, length);
        } catch (IOException e) { // the decoders of Base64 and quoted-printable throw plain ones
            throw malformed();
        }
        if (count < 0) {
            file = nullInputStream();
            if (skipToFile()) {
                throw invalid("it has several fields named file; upload one at a time");
            }
        }
        return count;
    }

    private static Rejection malformed() {
        return invalid("it is truncated or malformed");
    }

    private static Rejection invalid(String cause) {
        return new Failure(400, "http/bad-request", "cannot read the multipart body: " + cause).rejection();
    }
}
