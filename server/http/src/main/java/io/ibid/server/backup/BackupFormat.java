package io.ibid.server.backup;

/** The names and markers in a backup, which is a ZIP archive. */
final class BackupFormat {
    /** The first entry. It holds the version, in decimal. */
    static final String VERSION_ENTRY = "ibid-backup";

    static final int VERSION = 1;

    /**
     * The version of an encrypted backup, which has the {@link #KEY_ENTRY} after the version. Each further entry is
     * compressed with zlib, and then sealed as a stream under its name.
     */
    static final int ENCRYPTED_VERSION = 2;

    /** The backup's own data key, wrapped by the key of its databases. */
    static final String KEY_ENTRY = "ibid_encryption";

    /** The last entry. */
    static final String MANIFEST_ENTRY = "manifest.json";

    /**
     * The archive's comment, which ends the file: this prefix, then the SHA-256 of all bytes before the digits, in
     * hexadecimal.
     */
    static final String CHECKSUM_PREFIX = "ibid backup sha256 ";

    static final int CHECKSUM_DIGITS = 64;

    /**
     * A writer that fails ends its output with this prefix and the cause, since it may have no other way to inform its
     * reader.
     */
    static final String FAILURE_PREFIX = "\nibid backup failed: ";

    /**
     * Release 0.2.0 rejects any new kind of entry, so a log file is stored like a key file: under this prefix and a
     * number.
     */
    static final String LOG_PREFIX = "log-";

    private BackupFormat() {}

    static String storeEntry(String databaseId) {
        return databaseId + "/store";
    }

    static String attachmentsEntry(String databaseId) {
        return databaseId + "/attachments";
    }

    static String authEntry(String databaseId, String file) {
        return databaseId + "/auth/" + file;
    }
}
