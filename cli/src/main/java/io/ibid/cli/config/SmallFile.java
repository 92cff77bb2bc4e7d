package io.ibid.cli.config;

import static io.ibid.server.threshold.OperationsThreshold.CONFIG_FILE_BYTES;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Reads a text file of bounded size: UTF-8, or the encoding that its byte order mark names. */
public final class SmallFile {
    private SmallFile() {}

    public static String read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(CONFIG_FILE_BYTES.intValue() + 1);
        }
        if (CONFIG_FILE_BYTES.isExceededBy(bytes.length)) {
            throw new IOException("it is larger than " + CONFIG_FILE_BYTES.value() + " bytes");
        }
        try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
            StringWriter text = new StringWriter();
            reader.transferTo(text);
            return text.toString();
        }
    }
}
