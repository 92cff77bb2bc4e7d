package io.ibid.cluster.objects.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * One profile of a file like {@code ~/.aws/credentials}. The file is read for each request, so a tool that renews it
 * need not notify the server. A missing or incomplete file may be in the middle of such a renewal, so that failure is
 * transient.
 */
public record CredentialsFile(Path file, String profile) implements S3Credentials.Source {
    private static final int BYTES_MAX = 1 << 20;

    @Override
    public S3Credentials get() {
        Map<String, String> values = readProfile();
        String accessKey = values.get("aws_access_key_id");
        String secretKey = values.get("aws_secret_access_key");
        if (accessKey == null || secretKey == null) {
            throw new TransientFailure(
                    "the S3 credentials file " + file + " has no section [" + profile
                            + "] with aws_access_key_id and aws_secret_access_key",
                    null);
        }
        return new S3Credentials(accessKey, secretKey, values.get("aws_session_token"));
    }

    @Override
    public boolean onRejected(S3Credentials rejected) {
        return true;
    }

    private Map<String, String> readProfile() {
        Map<String, String> values = new HashMap<>();
        boolean isInProfile = false;
        for (String line : read(file).lines().map(String::strip).toList()) {
            String[] sides = line.split("=", 2);
            if (line.startsWith("[") && line.indexOf(']') > 0) {
                String section = line.substring(1, line.indexOf(']')).strip();
                isInProfile = section.equals(profile) || section.equals("profile " + profile);
            } else if (isInProfile && sides.length == 2 && !sides[1].isBlank()) {
                values.put(sides[0].strip().toLowerCase(Locale.ROOT), sides[1].strip());
            }
        }
        return values;
    }

    /** Reads a file with credentials or a token. */
    static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new TransientFailure("cannot read the credentials for S3 from " + file + ": " + e, e);
        }
    }
}
