package io.ibid.core.attachment.store;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Recognizes the log and the support bundle of a device by their first bytes. While a report names such an archive, a
 * copy of its token in another document grants no access. Any other blob is not withheld then, or a device could
 * hide a shared photo by naming it in its report.
 */
public final class DiagnosticArchives {
    /** The first file of a support bundle. A tar archive begins with that name. */
    public static final String FIRST_FILE = "config_snapshot.json";

    /** The number of leading bytes that {@link #beginsOne} needs. */
    public static final int START_BYTES = FIRST_FILE.length();

    private static final byte[] GZIP = {0x1f, (byte) 0x8b};

    private DiagnosticArchives() {}

    public static boolean beginsOne(byte[] start) {
        return Arrays.equals(Arrays.copyOf(start, GZIP.length), GZIP)
                || Arrays.equals(start, FIRST_FILE.getBytes(StandardCharsets.US_ASCII));
    }
}
