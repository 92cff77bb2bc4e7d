package io.ibid.cli.options;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ibid.cli.config.SmallFile;
import io.ibid.cli.terminal.Installation;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A file with an encryption key: 64 hexadecimal digits, base64, or the 32 bytes themselves. No error quotes its
 * content.
 */
public final class EncryptionKeyFile {
    /** More than any key needs, even with blanks and in UTF-32. */
    private static final int READ_BYTES = 4 << 10;

    private EncryptionKeyFile() {}

    /** Generates the content of a new key file. */
    public static String generate() {
        return HexFormat.of().formatHex(JcaProvider.INSTANCE.randomBytes(EncryptionKey.BYTES)) + "\n";
    }

    /** Reads the file once, so it may be a pipe. */
    public static EncryptionKey read(String option, Path file) {
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(READ_BYTES);
        } catch (IOException e) {
            throw CommandFailure.usage(
                    file.toString().matches("\\p{XDigit}{64}|[\\w+/-]{43}=")
                            ? option + " takes the name of a file, not the key itself"
                            : option + " " + file + " cannot be read: " + FileErrors.reason(e));
        }
        byte[] key = content.length < READ_BYTES ? decode(content) : null;
        if (key == null) {
            throw CommandFailure.usage(option + " " + file
                    + (content.length == 0 ? " is empty" : " holds no encryption key")
                    + ": expected 32 random bytes, as they are, as 64 hexadecimal digits or in base64;"
                    + " create a new key with: " + Installation.CURRENT.program() + " keygen --encryption FILE");
        }
        return new EncryptionKey(JcaProvider.INSTANCE, key);
    }

    private static byte @Nullable [] decode(byte[] content) {
        if (content.length == EncryptionKey.BYTES) {
            boolean isLineOfText = new String(content, ISO_8859_1).matches("\\p{Print}*\\R+");
            return isLineOfText ? null : content;
        }
        String text;
        try {
            text = SmallFile.decode(content).replaceAll("[\\h\\v]", "");
        } catch (IOException notText) {
            return null;
        }
        if (text.matches("\\p{XDigit}{64}")) {
            return HexFormat.of().parseHex(text);
        }
        // 43 hexadecimal digits are a truncated key, although they are valid base64.
        if (text.matches("[\\w+/-]{43}=?") && !text.matches("\\p{XDigit}*")) {
            return Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/'));
        }
        return null;
    }
}
