package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.ReadAhead;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.FileOperations;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.server.backup.BackupFile;
import io.ibid.server.backup.Restore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds databases from an archive: each from its newest intact base, and the segments after that.
 *
 * @param run the id under which the restore's own writes enter each store's lineage
 * @param scratch a folder for the download of a base
 * @param notes receives sentences for the operator
 */
record DatabaseBuild(
        String run,
        Path scratch,
        @Nullable EncryptionKey key,
        Restore.OnDamage onDamage,
        Restore.Amendment amendment,
        RestoreListener listener,
        List<String> notes) {
    private static final int BLOCK_BYTES = 1 << 20;

    /** Builds the last state of a path in a folder, and returns the replay that has done so. */
    SegmentReplay into(Path folder, ReplayPath path, SegmentReplay.OnDamage onDamagedSegment) throws IOException {
        DurableDirectory.createPrivate(scratch);
        Path download = scratch.resolve("backup");
        SegmentReplay replay =
                new SegmentReplay(path.from(downloadBase(path, download)), onDamagedSegment, run, listener, notes);
        try (BackupFile base = BackupFile.open(download, key)) {
            listener.onProgress(path.files().id(), RestoreListener.Step.LOAD, 0, 0);
            notes.addAll(Restore.buildContinued(base, replay, folder, onDamage, amendment));
        }
        FileOperations.delete(download);
        return replay;
    }

    /** Downloads the newest intact base, and returns the index of its stretch. */
    private int downloadBase(ReplayPath path, Path file) throws IOException {
        List<String> failures = new ArrayList<>();
        int last = path.stretches().size() - 1;
        int first = path.chainStart(last);
        for (int index = last; index >= first; index--) {
            try {
                if (path.generation(index).hasBase()) {
                    download(path.files(), path.generation(index), file);
                    failures.forEach(
                            failure -> notes.add(path.files().id() + ": used an older base, because " + failure));
                    return index;
                }
            } catch (IbidException e) {
                if (e.code() != ErrorCode.STORE_CORRUPT) {
                    throw e;
                }
                failures.add(e.getMessage());
            }
        }
        throw new IbidException(ErrorCode.STORE_CORRUPT, String.join("; ", failures));
    }

    private void download(DatabaseFiles database, Generation generation, Path file) throws IOException {
        List<SealedFiles.Listed> base = database.list(DatabaseFiles.BASES, generation.id());
        if (base.isEmpty()) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "the base " + database.name(DatabaseFiles.BASES, generation.id()) + " is missing");
        }
        try (ReadAhead parts = new ReadAhead(database.files(), base.iterator());
                InputStream in = parts.next();
                OutputStream out = Files.newOutputStream(file)) {
            byte[] block = new byte[BLOCK_BYTES];
            long done = 0;
            for (int count; (count = in.read(block)) >= 0; done += count) {
                out.write(block, 0, count);
                listener.onProgress(
                        database.id(),
                        RestoreListener.Step.DOWNLOAD,
                        done,
                        base.getFirst().bytes());
            }
        }
    }
}
