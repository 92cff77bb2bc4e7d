package io.ibid.peer.logging;

import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import java.util.concurrent.TimeUnit;

/**
 * When a new log file begins, and how many are kept.
 *
 * @param fileBytes the size that a file does not exceed, unless it has a single line
 * @param fileAgeMs the age at which a file is rotated
 * @param files the number of files that are kept, including the current one
 */
public record LogRotation(long fileBytes, long fileAgeMs, long files) {

    /** Reads the {@code rotating_log_file_*} parameters. */
    public static LogRotation of(ParameterValues values) {
        return new LogRotation(
                Math.min(values.get(Catalogue.ROTATING_LOG_FILE_MAX_SIZE_MB), Long.MAX_VALUE >> 20) << 20,
                TimeUnit.HOURS.toMillis(values.get(Catalogue.ROTATING_LOG_FILE_MAX_AGE_H)),
                values.get(Catalogue.ROTATING_LOG_FILE_MAX_FILES_ON_DISK));
    }
}
