package io.ibid.cli.service;

import io.ibid.cli.options.S3Options;
import io.ibid.cluster.objects.CheckpointSchedule;
import io.ibid.cluster.objects.ObjectStoreSettings;
import io.ibid.transfer.message.CommandFailure;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code serve} that configure where a cluster keeps checkpoints and attachments. */
final class ObjectStoreOptions {
    @Option(
            names = "--object-store",
            paramLabel = "DIR|URL",
            description = "Where the cluster keeps checkpoints and attachments: a folder that all servers share, or"
                    + " s3://BUCKET[/PREFIX]. --kafka needs it.")
    private @Nullable String location;

    @Option(
            names = "--checkpoint-interval",
            paramLabel = "SECONDS",
            description = "Time between two checkpoints of a database that has changed. The log is trimmed behind"
                    + " the second newest. Default: at least 600, and until the log has grown by a quarter of"
                    + " the store.")
    private @Nullable Integer intervalSeconds;

    @Mixin
    private S3Options s3 = new S3Options();

    /** Returns the options that the object store shares with the archive. */
    S3Options s3() {
        s3.expect(location);
        return s3;
    }

    /** Returns whether an option was given that only a cluster uses. */
    boolean isGiven() {
        return location != null || intervalSeconds != null;
    }

    /** Returns the settings, or null without {@code --object-store}. */
    @Nullable
    ObjectStoreSettings settings() {
        return settings(System.getenv());
    }

    @Nullable
    ObjectStoreSettings settings(Map<String, String> environment) {
        if (location == null) {
            s3.requireAbsent("--object-store");
            if (intervalSeconds != null) {
                throw CommandFailure.usage("--checkpoint-interval needs --object-store");
            }
            return null;
        }
        return new ObjectStoreSettings(s3.opener("--object-store", location, environment), schedule());
    }

    private CheckpointSchedule schedule() {
        if (intervalSeconds != null && intervalSeconds < 1) {
            throw CommandFailure.usage("--checkpoint-interval must be at least 1 second, not " + intervalSeconds);
        }
        return intervalSeconds == null
                ? CheckpointSchedule.STANDARD
                : CheckpointSchedule.every(Duration.ofSeconds(intervalSeconds));
    }
}
