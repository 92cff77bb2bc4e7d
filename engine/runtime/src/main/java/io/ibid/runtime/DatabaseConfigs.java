package io.ibid.runtime;

import static io.ibid.core.threshold.StoreThreshold.LOG_BATCH_BYTES;

import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.settings.Parameters;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.sync.context.SyncConfig;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The rules of {@link DatabaseOptions} that need no file system, so that the web engine shares them. */
public final class DatabaseConfigs {
    private static final int ID_MAX_CHARS = 64;
    private static final String UUID_SHAPE = "00000000-0000-0000-0000-000000000000";
    private static final List<String> RESERVED = List.of("api", "_ditto", "docs", "health", "metrics");

    private DatabaseConfigs() {}

    /** Returns the id as it is stored, or throws {@code validation/invalid}. */
    public static String checkedId(String databaseId) {
        if (!isWellFormed(databaseId) || RESERVED.contains(databaseId)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "invalid database id \"" + databaseId + "\": use 1 to 64 letters, digits, _ and -, and none of "
                            + String.join(", ", new TreeSet<>(RESERVED)));
        }
        return isUuid(databaseId) ? databaseId.toLowerCase(Locale.ROOT) : databaseId;
    }

    /** Returns the configuration with which the core's database is opened. */
    public static DatabaseConfig of(StoreIdentity identity, Parameters initial, boolean server, boolean isReplicated) {
        ParameterValues values = initial.current();
        SyncConfig standard = SyncConfig.of(identity.databaseId(), PeerKey.of(identity.devicePublicKey()), server);
        long unitBytesMax = values.get(Catalogue.UNIT_BYTES_MAX);
        SyncConfig sync = new SyncConfig(
                standard.databaseId(),
                standard.peerKey(),
                standard.isServer(),
                standard.compresses(),
                values.get(Catalogue.SYNC_BATCH_WINDOW_MS),
                Math.clamp(values.get(Catalogue.SYNC_FRAME_BYTES_MAX), 0, standard.frameBytesMax()),
                standard.chunkBytes(),
                values.get(Catalogue.SYNC_CREDIT_BYTES),
                standard.stagedBytesInMemoryMax(),
                values.get(Catalogue.STAGING_BYTES_MAX),
                isReplicated ? LOG_BATCH_BYTES.cap(unitBytesMax) : unitBytesMax,
                values.get(Catalogue.TOMBSTONE_TTL_ENABLED) ? values.get(Catalogue.TOMBSTONE_TTL_HOURS) : 0);
        return new DatabaseConfig(identity, initial, sync);
    }

    private static boolean isWellFormed(String id) {
        for (int i = 0; i < id.length(); i++) {
            char c = id.charAt(i);
            if (c != '_' && c != '-' && (c >= 0x80 || !Character.isLetterOrDigit(c))) {
                return false;
            }
        }
        return !id.isEmpty() && id.length() <= ID_MAX_CHARS;
    }

    private static boolean isUuid(String id) {
        return id.length() == UUID_SHAPE.length()
                && IntStream.range(0, id.length())
                        .allMatch(i -> UUID_SHAPE.charAt(i) == '-'
                                ? id.charAt(i) == '-'
                                : Character.digit(id.charAt(i), 16) >= 0);
    }
}
