package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.FileStamp;
import io.ibid.peer.disk.FolderFence;
import io.ibid.peer.disk.ScanSchedule;
import io.ibid.runtime.encryption.KeyCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;

/**
 * Keeps the wrapped data key in an open folder. It restores a missing copy when the folder is opened and closed. If
 * both copies are lost in between, it restores them at once, because no later process could read the writes that this
 * one acknowledges. Thread-safe.
 */
final class DataKeyWatch implements AutoCloseable {
    private static final Logger LOG = Logs.of(DataKeyWatch.class);

    private final Path folder;
    private final byte[] wrapped;
    private final ScanSchedule scans = new ScanSchedule();
    private final FolderFence fence;

    /** Prevents recursion: writing a file passes the fence, which calls this class again. */
    private boolean isRestoring;

    /** A check that has begun on another thread must restore nothing once the folder is closed. */
    private boolean isClosed;

    DataKeyWatch(Path folder, byte[] wrapped) {
        this.folder = folder;
        this.wrapped = wrapped;
        completeCopies();
        this.fence = FolderFence.repairing(folder, this::check);
    }

    /**
     * Restores a missing copy. One file suffices, so the database opens even if the other cannot be written, as on a
     * full disk.
     */
    private void completeCopies() {
        try {
            FolderFence.check(folder);
            List<String> differing = DataKeyFile.differing(folder, wrapped);
            String copy = KeyCopies.FILES.getLast();
            boolean isUpgrade = differing.equals(List.of(copy)) && !Files.exists(folder.resolve(copy));
            DataKeyFile.restore(folder, wrapped);
            if (!differing.isEmpty() && !isUpgrade) {
                LOG.warn("Restored {} in {}, which was damaged, missing or outdated", differing, folder);
            }
        } catch (IOException e) {
            LOG.warn("Completing the two copies of the data key in {} failed: {}", folder, e.getMessage());
        }
    }

    private void check() throws IOException {
        if (restoreIfLost()) {
            LOG.warn("Restored {} in {}, which were lost while the database was open", KeyCopies.FILES, folder);
        }
    }

    private synchronized boolean restoreIfLost() throws IOException {
        if (isClosed || isRestoring || !scans.isDue(FileStamp.require(folder))) {
            return false;
        }
        boolean isLost;
        try {
            isLost = DataKeyFile.differing(folder, wrapped).equals(KeyCopies.FILES);
        } catch (IbidException unreadable) { // as without a free descriptor; the scan stays due
            return false;
        }
        if (isLost) {
            isRestoring = true;
            try {
                DataKeyFile.restore(folder, wrapped);
            } finally {
                isRestoring = false;
            }
        }
        scans.onScanned();
        return isLost;
    }

    @Override
    public void close() {
        fence.close();
        synchronized (this) {
            isClosed = true;
        }
        completeCopies();
    }
}
