package io.ibid.cluster.objects;

import io.ibid.core.env.Blobs;
import io.ibid.runtime.encryption.FolderBlobs;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides when the attachment files in a replica's folder are deleted. The files are only copies of objects in the
 * object store, with two exceptions: a backup needs files whose objects are gone, and an upload needs the file that it
 * is sending. Thread-safe.
 */
final class LocalFiles {
    private final FolderBlobs blobs;

    /** The files that may have no row. */
    private final Set<String> suspects = new HashSet<>();

    /** How many uploads of each file are running. */
    private final Map<String, Integer> uploads = new HashMap<>();

    private int backups;

    LocalFiles(FolderBlobs blobs) {
        this.blobs = blobs;
    }

    Blobs blobs() {
        return blobs;
    }

    /** Keeps all finished files until {@link #endBackup}. */
    synchronized void beginBackup() {
        backups++;
    }

    synchronized void endBackup() {
        backups--;
    }

    /**
     * Runs an upload, which first finishes the file. If the upload fails, the file will get no row, so it becomes a
     * suspect.
     */
    void upload(String name, Runnable upload) {
        synchronized (this) {
            uploads.merge(name, 1, Integer::sum);
        }
        boolean isUploaded = false;
        try {
            upload.run();
            isUploaded = true;
        } finally {
            endUpload(name, isUploaded);
        }
    }

    private synchronized void endUpload(String name, boolean isUploaded) {
        uploads.computeIfPresent(name, (any, count) -> count == 1 ? null : count - 1);
        if (isUploaded) {
            suspects.remove(name);
        } else {
            suspects.add(name);
        }
    }

    /** Deletes a file whose row is gone, as soon as no backup runs. */
    synchronized void delete(String name) {
        if (backups > 0) {
            suspects.add(name);
        } else {
            blobs.delete(name);
        }
    }

    /**
     * Works like {@link Blobs#retain}, but keeps no partial file, because the rows that list a partial file's chunks
     * may describe another server's file.
     */
    synchronized void retain(Predicate<String> hasRow) {
        blobs.retain(name -> hasRow.test(name) || backups > 0, name -> false);
        if (backups > 0) {
            suspectAll();
        }
    }

    synchronized void suspect(String name) {
        suspects.add(name);
    }

    synchronized void suspectAll() {
        suspects.addAll(blobs.names());
    }

    /** Returns the files that {@link #settle} should check. */
    synchronized Set<String> suspects() {
        return Set.copyOf(suspects);
    }

    /** Deletes a suspect file unless it has a row. It stays a suspect while a backup or an upload needs it. */
    synchronized void settle(String name, Predicate<String> hasRow) {
        if (backups == 0 && !uploads.containsKey(name) && suspects.contains(name)) {
            if (!hasRow.test(name)) {
                blobs.delete(name);
            }
            suspects.remove(name);
        }
    }
}
