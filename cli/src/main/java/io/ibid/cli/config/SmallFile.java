package io.ibid.cli.config;

import static io.ibid.server.threshold.OperationsThreshold.CONFIG_FILE_BYTES;

import io.ibid.cli.terminal.Console;
import io.ibid.transfer.file.TextEncoding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Reads a text file of bounded size. */
public final class SmallFile {
    /**
     * Matches one base64 value as {@code openssl} and {@code base64} wrap it: full lines of 64 or 76 characters, then a
     * shorter one.
     */
    private static final Pattern WRAPPED_BASE64 = Pattern.compile(
            "(?m)^(?:(?:[A-Za-z0-9+/]{64}\\R){1,64}+[A-Za-z0-9+/=]{4,63}|(?:[A-Za-z0-9+/]{76}\\R){1,64}+[A-Za-z0-9+/=]{4,75})$");

    /** Matches a text in quotes, which keeps its spaces, or else one space of any kind. */
    private static final Pattern QUOTED_OR_SPACE = Pattern.compile("(\"[^\"\r\n]*\"|'[^'\r\n]*'|`[^`\r\n]*`)|\\p{Zs}");

    private SmallFile() {}

    /** Returns the values in a file of secrets, one for each line that is not blank. */
    public static List<String> secrets(Path file) throws IOException {
        return WRAPPED_BASE64
                .matcher(read(file))
                .replaceAll(value -> value.group().replaceAll("\\R", ""))
                .lines()
                .filter(line -> !line.isBlank())
                .map(String::strip)
                .toList();
    }

    /** Reads UTF-8, or the encoding that the byte order mark names. The encoding of a secret is never guessed. */
    public static String read(Path file) throws IOException {
        return decode(bytes(file));
    }

    /** Reads YAML or a schema as an editor has saved it, also with the no-break spaces of text from a web page. */
    static String readEdited(Path file) throws IOException {
        byte[] bytes = bytes(file);
        Charset encoding = TextEncoding.of(bytes);
        String text = encoding.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        // The warning shows no word of the file, since that may be a secret.
        TextEncoding.warning(file.toString(), encoding, "")
                .ifPresent(guess -> Console.warning(Console.stderr(), guess + "; save it as UTF-8"));
        return QUOTED_OR_SPACE
                .matcher(text.replaceFirst("^\uFEFF", ""))
                .replaceAll(found -> found.group(1) == null ? " " : "$1");
    }

    public static byte[] bytes(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(CONFIG_FILE_BYTES.intValue() + 1);
        }
        if (CONFIG_FILE_BYTES.isExceededBy(bytes.length)) {
            throw new IOException("it is larger than " + CONFIG_FILE_BYTES.value() + " bytes");
        }
        return bytes;
    }

    public static String decode(byte[] bytes) throws IOException {
        try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
            StringWriter text = new StringWriter();
            reader.transferTo(text);
            return text.toString();
        }
    }
}
