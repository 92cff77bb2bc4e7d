package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.server.backup.BackupWriter;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads an ordinary backup of one database on a thread of its own, so that segments follow meanwhile. */
final class BaseUpload {
    private static final Logger LOG = LoggerFactory.getLogger(BaseUpload.class);

    private volatile boolean isCancelled;
    private volatile boolean hasEnded;
    private volatile @Nullable String failure = "it has ended unexpectedly";

    /**
     * Starts the upload.
     *
     * @param source closed when the upload ends
     * @param onEnd runs on the upload's thread
     */
    BaseUpload(
            Destination destination,
            DatabaseKey database,
            String generation,
            BackupSource source,
            Destination.BaseKind kind,
            Runnable onEnd) {
        DatabaseFiles files = destination.filesOf(database, () -> isCancelled);
        Thread.ofPlatform().daemon().name("ibid-archive-base-" + database.id()).start(() -> {
            try (source;
                    Destination.Permit permit = destination.permitBase(kind, () -> isCancelled)) {
                SealedFiles.Output out = files.files().create(files.name(DatabaseFiles.BASES, generation));
                BackupWriter.write(List.of(source), out, this::requireWanted);
                out.finishWithTrailer();
                failure = null;
            } catch (IOException | RuntimeException e) {
                failure = String.valueOf(e.getMessage());
                deleteParts(files, generation);
            } finally {
                hasEnded = true;
                onEnd.run();
            }
        });
    }

    private void requireWanted() {
        if (isCancelled) {
            throw new CancellationException("it was cancelled");
        }
    }

    private static void deleteParts(DatabaseFiles files, String generation) {
        try {
            files.delete(DatabaseFiles.BASES, generation);
        } catch (IbidException e) {
            LOG.debug("The parts of a failed base are left to the retention: {}", e.getMessage());
        }
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Returns why the upload has failed, once it has ended; null if the base is complete. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Ends the upload within moments. */
    void cancel() {
        isCancelled = true;
    }
}
