package io.ibid.cli.options;

import io.ibid.cli.config.SmallFile;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the JSON of permissions, or of a template for them, from the file that an option names. */
public final class PermissionsFile {
    /** The maximum size of the file, which leaves space for indentation. */
    private static final int BYTES_MAX =
            16 * (int) TransportThreshold.PERMISSIONS_BYTES.range().production();

    private PermissionsFile() {}

    public static Value.Struct read(String option, Path file) {
        String subject = option + " " + file;
        try (InputStream in = Files.newInputStream(file)) {
            byte[] json = in.readNBytes(BYTES_MAX + 1);
            if (json.length > BYTES_MAX) {
                throw CommandFailure.failure(subject + " is too large; permissions may take "
                        + TransportThreshold.PERMISSIONS_BYTES.value() + " bytes");
            }
            if (Json.parse(SmallFile.decode(json)) instanceof Value.Struct rules) {
                return rules;
            }
            throw CommandFailure.failure(subject + " must hold a JSON object with \"read\" and \"write\"");
        } catch (IOException e) {
            throw CommandFailure.usage(subject + " cannot be read: " + FileErrors.reason(e));
        } catch (MalformedException e) {
            throw CommandFailure.failure(subject + ": " + e.getMessage());
        }
    }
}
