package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.Damage;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.encryption.BrokenSealException;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.encryption.SealedLines;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.runtime.encryption.DataCipher;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;

/**
 * The files of a locked folder besides its store and attachments: keys and hints, which are sealed whole, and logs,
 * which are sealed by line.
 */
public record SideFiles(Path folder, DataCipher cipher) {
    private static final Logger LOG = Logs.of(SideFiles.class);
    private static final List<String> FOLDERS = List.of("ditto_auth", "ditto_system_info", LogRouter.FOLDER);

    /** The names that Ibid writes. A user's own files in these folders are not sealed. */
    private static final Pattern SEALED =
            Pattern.compile("device_key(\\.pub|\\.copy)?|logins(\\.copy)?|http_api_key|certificate_authority\\.pem"
                    + "|(neighbours|small_peer_info)\\.json|ibid.*\\.log(\\.gz)?|audit.*\\.jsonl");

    /** The names of temporary files that a killed process may have left. */
    private static final Pattern UNFINISHED = Pattern.compile(".*\\.new|archive\\.gz");

    /** Returns the cipher of one file of a folder. */
    public static DataCipher cipherOf(Path file, DataCipher ofFolder) {
        return isSealed(file) ? ofFolder : DataCipher.NONE;
    }

    private static boolean isSealed(Path file) {
        return SEALED.matcher(String.valueOf(file.getFileName())).matches();
    }

    private List<Path> filesIn(String name) throws IOException {
        if (!Files.isDirectory(folder.resolve(name))) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(folder.resolve(name))) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private boolean isLog(Path file) {
        return file.startsWith(folder.resolve(LogRouter.FOLDER));
    }

    /** Stages a copy of each file under another cipher. */
    void stage(FolderUpdate update, DataCipher to) throws IOException {
        List<Path> damaged = damaged();
        if (!damaged.isEmpty()) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "the file " + damaged.getFirst() + " is damaged or was altered"
                            + Damage.remedy(damaged.getFirst()));
        }
        for (String name : FOLDERS) {
            Path staged = update.stage(name);
            for (Path file : filesIn(name)) {
                Path copy = staged.resolve(folder.resolve(name).relativize(file));
                FileTree.create(Objects.requireNonNull(copy.getParent()));
                if (UNFINISHED.matcher(String.valueOf(file.getFileName())).matches()) {
                    FileOperations.delete(file);
                } else if (isSealed(file) && isLog(file)) {
                    copyLog(file, copy, to);
                } else if (isSealed(file)) {
                    SealedFile.writeWhole(to, copy, SealedFile.readWhole(cipher, file));
                } else if (!FolderResidence.isMark(file)) {
                    LOG.warn("{} is not a file of Ibid, and stays as it is", file);
                    Files.copy(file, copy);
                    fsync(copy);
                }
            }
        }
    }

    private void copyLog(Path file, Path copy, DataCipher to) throws IOException {
        try (OutputStream stored = new BufferedOutputStream(Files.newOutputStream(copy));
                OutputStream out = SealedLines.isCompressed(file) ? new GZIPOutputStream(stored) : stored) {
            SealedLines.read(file, cipher, SealedLines.writer(out, to));
        }
        fsync(copy);
    }

    private static void fsync(Path copy) throws IOException {
        FileOperations.fsync(copy);
        FileOperations.fsyncName(copy);
    }

    /** Returns the files whose seal is broken. */
    List<Path> damaged() {
        List<Path> damaged = new ArrayList<>();
        if (!cipher.encrypts()) {
            return damaged;
        }
        try {
            for (String name : FOLDERS) {
                for (Path file : filesIn(name)) {
                    if (isSealed(file) && !isIntact(file)) {
                        damaged.add(file);
                    }
                }
            }
            return damaged;
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot check the files in " + folder + ": " + e, e);
        }
    }

    private boolean isIntact(Path file) throws IOException {
        if (isLog(file)) {
            return SealedLines.read(file, cipher, line -> {}) == 0;
        }
        try {
            SealedFile.readWhole(cipher, file);
            return true;
        } catch (BrokenSealException e) {
            return false;
        }
    }

    /**
     * Moves the damaged files to {@code kept}, and leaves the intact lines of a log in place. Only an operator may give
     * up the CA.
     */
    void salvage(Path kept, Consumer<String> losses) throws IOException {
        for (Path file : damaged()) {
            if (file.endsWith(CertificateAuthority.FILE)) {
                continue;
            }
            Path name = folder.relativize(file);
            Path moved = kept.resolve(name);
            FileTree.create(Objects.requireNonNull(moved.getParent()));
            DurableFile.move(file, moved);
            if (isLog(file)) {
                copyLog(moved, file, cipher);
            }
            losses.accept("dropped the damaged " + (isLog(file) ? "lines of " : "file ") + name);
        }
    }
}
