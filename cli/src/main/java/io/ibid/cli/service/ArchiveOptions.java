package io.ibid.cli.service;

import io.ibid.cli.options.DurationConverter;
import io.ibid.cli.options.S3Options;
import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.transfer.message.CommandFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code serve} for the continuous backup. */
final class ArchiveOptions {
    @Option(
            names = "--archive",
            paramLabel = "DIR|URL",
            description = "Back up every write continuously, to a folder on another disk or to s3://BUCKET[/PREFIX]."
                    + " The command restore --archive reads it. All servers of a cluster need the same one.")
    private @Nullable String location;

    @Option(
            names = "--archive-retention",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "How far back the archive can restore, such as 30d, 12h or 90m. Default: 7d.")
    private @Nullable Duration retention;

    @Option(
            names = "--archive-sync",
            description =
                    "Acknowledge a write, or a device's change, only once it is archived, so that a lost disk loses nothing."
                            + " While the archive is gone, the server accepts no writes.")
    private boolean isSynchronous;

    @Option(
            names = "--archive-abandon",
            paramLabel = "BRANCH",
            description =
                    "Continue without the changes that this branch of the archive has now, as after a rollback of the data folder."
                            + " The branch stays restorable for the retention. Repeatable.")
    private List<String> abandoned = new ArrayList<>();

    /** Returns the settings, or null without {@code --archive}. Rejects the options that would have no effect. */
    @Nullable
    ArchiveSettings settings(boolean isClustered, S3Options s3) {
        if (location == null) {
            if (retention != null) {
                throw CommandFailure.usage("--archive-retention needs --archive");
            }
            if (isSynchronous) {
                throw CommandFailure.usage("--archive-sync needs --archive");
            }
            if (!abandoned.isEmpty()) {
                throw CommandFailure.usage("--archive-abandon needs --archive");
            }
            if (!isClustered) {
                s3.requireAbsent("--archive s3://BUCKET[/PREFIX], or --kafka and --object-store");
            }
            return null;
        }
        s3.expect(location);
        ArchiveSettings settings = new ArchiveSettings(
                        s3.opener("--archive", location, System.getenv()),
                        Objects.requireNonNullElse(retention, ArchiveSettings.STANDARD_RETENTION))
                .abandoning(Set.copyOf(abandoned));
        return isSynchronous ? settings.synchronous(ArchiveSettings.STANDARD_SYNC_TIMEOUT) : settings;
    }
}
