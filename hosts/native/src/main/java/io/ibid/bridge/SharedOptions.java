package io.ibid.bridge;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.OpenOptions;
import java.security.MessageDigest;
import java.util.Objects;

/** Checks the options of a queue that attaches to an open database by its configuration. */
final class SharedOptions {
    private static final String SUBJECT = "The database in this folder is open in this process";

    private SharedOptions() {}

    /** Throws unless both have the same key and the same configuration, which the later queue could not change. */
    static void requireSame(OpenOptions opened, OpenOptions given) {
        requireSameKey(opened, given);
        require(opened.databaseId().equals(given.databaseId()), "databaseID");
        require(Objects.equals(opened.server(), given.server()), "connect");
        require(Objects.equals(opened.serverCaFile(), given.serverCaFile()), "serverCaFile");
        require(privateKeyOf(opened).equals(privateKeyOf(given)), "privateKey");
        require(opened.systemParameters().equals(given.systemParameters()), "systemParameters");
        require(opened.hasTabs() == given.hasTabs(), "hasTabs");
    }

    private static void requireSameKey(OpenOptions opened, OpenOptions given) {
        if (MessageDigest.isEqual(opened.encryptionKey(), given.encryptionKey())) {
            return;
        }
        if (opened.encryptionKey() == null) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_UNEXPECTED, SUBJECT + ", and is not encrypted; omit the encryption key");
        }
        if (given.encryptionKey() == null) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_REQUIRED, SUBJECT + ", and is encrypted; give its encryption key");
        }
        throw new IbidException(
                ErrorCode.ENCRYPTION_KEY_INVALID, SUBJECT + ", and is encrypted with another key than the given one");
    }

    private static Value privateKeyOf(OpenOptions options) {
        return options.fields().get("connect") instanceof Value.Struct connect
                        && !(connect.get("privateKey") instanceof Value.Missing)
                ? connect.get("privateKey")
                : Value.NULL;
    }

    private static void require(boolean isSame, String option) {
        if (!isSame) {
            throw Errors.invalid(SUBJECT + " with another `" + option + "`; use the same configuration");
        }
    }
}
