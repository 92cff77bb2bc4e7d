package io.ibid.peer.runtime.folder;

import io.ibid.core.attachment.store.BlobCheck;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Store;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.check.Finding;
import io.ibid.core.store.image.BlobTable;
import io.ibid.peer.runtime.thread.SecureRandomness;
import io.ibid.peer.runtime.thread.SystemClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/** The integrity check of a closed database in a folder. */
public final class Inspection {
    private static final Logger LOG = Logs.of(Inspection.class);

    private Inspection() {}

    /**
     * Reads all data, and changes nothing that a reader could see. As at any opening, the storage may replay its
     * journal and complete work that a crash has interrupted.
     *
     * @return the problems found; empty if there are none
     * @throws IbidException {@code store/persistence-directory-locked} while the database is open, {@code store/format}
     *     for a format that this version cannot read, {@code store/corrupt} or {@code store/backend} when the storage
     *     itself rejects its files
     */
    public static List<Finding> run(DatabaseOptions options) {
        DatabaseDirectory directory = new DatabaseDirectory(options);
        try {
            directory.durable().verifyBlocks();
            finishInterrupted(directory.durable());
            List<Finding> findings = new ArrayList<>();
            for (String doubt : directory.durable().doubts()) {
                findings.add(new Finding("files", "journal", doubt));
            }
            if (!findings.isEmpty()) {
                // Opening the store lists them in system:losses.
                Store.open(directory.durable(), directory.identity(), new SystemClock(), new SecureRandomness())
                        .close();
            }
            try (Snapshot snapshot = directory.durable().snapshot()) {
                findings.addAll(Check.run(snapshot));
                findings.addAll(BlobCheck.run(new BlobTable(directory.durable()), directory.blobs()));
                for (Path file : new SideFiles(directory.path(), directory.cipher()).damaged()) {
                    findings.add(new Finding("files", file.toString(), "it is damaged or was altered"));
                }
                return findings;
            }
        } finally {
            directory.close();
        }
    }

    private static void finishInterrupted(Storage storage) {
        try {
            Store.recover(storage);
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            LOG.warn("Crash recovery failed: {}", e.getMessage());
        }
    }
}
