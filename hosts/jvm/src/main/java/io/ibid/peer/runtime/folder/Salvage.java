package io.ibid.peer.runtime.folder;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.AboveApi26;
import io.ibid.core.salvage.SpareNames;
import io.ibid.core.salvage.StoreSalvage;
import io.ibid.core.store.check.SalvageReport;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.peer.disk.DiskFolder;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.engine.StoreEngine;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Replaces the store of a damaged folder with a new one that holds its intact data. Used once.
 *
 * <p>The old store moves to {@code ibid_damaged-N}, together with links to the attachment files. The archive's spool is
 * deleted, because the new store does not continue its writes. The new store is built beside the old one and replaces
 * it last, so a salvage that fails or is killed can be run again.
 */
public final class Salvage {
    private static final String STORE = DatabaseDirectory.STORE;
    private static final String ATTACHMENTS = "ditto_attachments";
    static final String KEPT_PREFIX = "ibid_damaged-";

    /** Holds the new store until it is complete. */
    static final String WORK = "ibid_salvage";

    /**
     * @param documents the number of documents in the new store
     * @param losses sentences about the data that was dropped; empty when only derived data was wrong
     * @param kept the directory with the damaged files
     */
    public record Outcome(long documents, List<String> losses, Path kept) {}

    private final Path folder;
    private final Path store;
    private final Path work;
    private final StoreEngine engine;
    private final DataCipher cipher;

    private Salvage(Path folder, DataCipher cipher) {
        this.cipher = cipher;
        this.engine = StoreKind.of(folder).engine(cipher);
        this.folder = folder;
        this.store = folder.resolve(STORE);
        this.work = folder.resolve(WORK);
    }

    /** @throws IbidException as {@link Inspection#run}, but not {@code store/corrupt} */
    public static Outcome run(DatabaseOptions options) {
        Path folder = Objects.requireNonNull(options.directory());
        try (DatabaseDirectory.Lock lock = DatabaseDirectory.lock(options)) {
            if (ReplicaFolder.marker(folder) != null) {
                throw new IbidException(
                        ErrorCode.STORE_FORMAT,
                        "Cannot salvage " + folder + ": it is a replica in a cluster; move it away, and the server"
                                + " rebuilds it at its next start");
            }
            DataCipher cipher = DatabaseDirectory.cipherOf(options);
            DeviceKey key = DeviceKey.open(folder.resolve("ditto_auth"), cipher, DeviceKey.IfLost.RENEW);
            return new Salvage(folder, cipher).replaceStore(new StoreIdentity(options.databaseId(), key.publicPoint()));
        } catch (IOException | UncheckedIOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot salvage " + folder + ": " + e, e);
        }
    }

    private Outcome replaceStore(StoreIdentity identity) throws IOException {
        undoIfInterrupted(folder);
        FileTree.create(store); // one that is gone is reported as a loss
        FileTree.delete(work);
        Path kept = folder.resolve(KEPT_PREFIX + (lastKeptNumber(folder) + 1));
        FileTree.create(kept);
        Outcome outcome;
        try (SalvageFiles report = new SalvageFiles(kept, cipher)) {
            outcome = new Outcome(rebuild(identity, report), report.summary(), kept);
            linkAttachments(kept.resolve(ATTACHMENTS));
        } catch (IOException | RuntimeException e) {
            FileTree.discard(work);
            FileTree.discard(kept);
            throw e;
        }
        // The staging folder has an archive's spool, which must not continue the old store with the new one's writes.
        FileTree.delete(folder.resolve(DatabaseDirectory.STAGING));
        DurableFile.move(store, kept.resolve(STORE));
        DurableFile.move(work.resolve(STORE), store);
        FileTree.discard(work);
        List<String> losses = new ArrayList<>(outcome.losses());
        new SideFiles(folder, cipher).salvage(kept, losses::add);
        return new Outcome(outcome.documents(), losses, kept);
    }

    /** Moves the old store back if a salvage was killed between its two moves, which leaves no store in place. */
    static void undoIfInterrupted(Path folder) throws IOException {
        if (!Files.exists(folder.resolve(STORE))
                && Files.exists(folder.resolve(WORK).resolve(STORE))) {
            Path moved = folder.resolve(KEPT_PREFIX + lastKeptNumber(folder)).resolve(STORE);
            if (Files.exists(moved)) {
                DurableFile.move(moved, folder.resolve(STORE));
            }
        }
    }

    private static int lastKeptNumber(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.matches(KEPT_PREFIX + "[0-9]{1,9}"))
                    .mapToInt(name -> Integer.parseInt(name.substring(KEPT_PREFIX.length())))
                    .max()
                    .orElse(0);
        }
    }

    private long rebuild(StoreIdentity identity, SalvageReport report) throws IOException {
        StoreSalvage salvage = new StoreSalvage(
                DeviceStore.surroundings(identity, FileBlobs.inDatabase(folder, cipher)),
                StoreSalvage.Mode.THOROUGH,
                SpareNames.read(new DiskFolder(store), cipher.forStore()),
                report);
        engine.salvage(store, work.resolve(STORE), salvage);
        return salvage.documents();
    }

    /**
     * Keeps links to all attachment files, because the next opening deletes those that the new store no longer
     * references.
     */
    @AboveApi26("Android refuses hard links, so it gets copies")
    private void linkAttachments(Path to) throws IOException {
        Path attachments = folder.resolve(ATTACHMENTS);
        if (!Files.isDirectory(attachments)) {
            return;
        }
        FileTree.create(to);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(attachments, Files::isRegularFile)) {
            for (Path file : files) {
                Path link = to.resolve(file.getFileName().toString());
                try {
                    Files.createLink(link, file);
                } catch (UnsupportedOperationException | FileSystemException noHardLinks) {
                    Files.copy(file, link);
                }
            }
        }
        DurableDirectory.sync(to);
    }
}
