package io.ibid.server.audit;

import static io.ibid.server.threshold.OperationsThreshold.AUDIT_FILE_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FolderFence;
import io.ibid.peer.encryption.SealedLines;
import io.ibid.runtime.encryption.DataCipher;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes JSON lines to a file of bounded size. The caller holds {@link #lock}. Readers need no lock, because the file
 * only grows or is replaced. This class uses no file channel, because an interrupt of the request's thread would close
 * the channel before the line is written.
 */
final class AuditFile {
    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

    final Lock lock = new ReentrantLock();

    private final Path path;
    private final Path folder;
    private final DataCipher cipher;

    /** Whether the last write has failed. */
    boolean isFailing;

    /** The size at which a failed halving is tried again. Each attempt may wait for a program that holds the file. */
    private long retryAtBytes;

    AuditFile(Path path, DataCipher cipher) {
        this.cipher = cipher;
        this.path = path;
        this.folder = Objects.requireNonNull(path.getParent());
    }

    /**
     * If the file is full, halves it, keeping the entries that {@link FairShare} chooses. Returns the number of
     * discarded entries.
     */
    int makeSpace() throws IOException {
        if (!Files.exists(path) || !AUDIT_FILE_BYTES.isReachedBy(Files.size(path))) {
            return 0;
        }
        if (Files.size(path) < retryAtBytes) {
            return 0;
        }
        List<String> texts;
        try (InputStream in = new FileInputStream(path.toFile())) {
            texts = new String(in.readAllBytes(), UTF_8).lines().toList();
        }
        List<FairShare.Line> lines = new ArrayList<>();
        for (int i = 0; i < texts.size(); i++) {
            Value.Struct entry = parse(open(path, cipher, texts.get(i)));
            if (entry != null) {
                lines.add(FairShare.Line.of(i, texts.get(i).getBytes(UTF_8).length + 1, entry));
            }
        }
        List<FairShare.Line> kept = FairShare.keep(lines, AUDIT_FILE_BYTES.value() / 2);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        kept.forEach(line -> content.writeBytes((texts.get(line.position()) + "\n").getBytes(UTF_8)));
        retryAtBytes = Files.size(path) + AUDIT_FILE_BYTES.value() / 16;
        replaceWith(content);
        retryAtBytes = 0;
        return lines.size() - kept.size();
    }

    private void replaceWith(ByteArrayOutputStream content) throws IOException {
        FolderFence.check(folder);
        Path next = folder.resolve(path.getFileName() + ".new");
        try {
            try (FileOutputStream out = new FileOutputStream(next.toFile())) {
                content.writeTo(out);
                FileOperations.fsync(next, out.getFD());
            }
            DurableFile.move(next, path);
        } finally {
            FileOperations.discard(next);
        }
    }

    void append(String line, boolean fsync) throws IOException {
        FolderFence.check(folder);
        boolean isNew = !Files.exists(path);
        if (isNew) {
            DurableDirectory.create(folder);
        }
        try (RandomAccessFile file = FileOperations.openToWrite(path)) {
            if (file.length() > 0) {
                file.seek(file.length() - 1);
                if (file.read() != '\n') { // a crash or a full disk has cut the last line short
                    file.write('\n');
                }
            }
            file.write((SealedLines.seal(cipher, line) + "\n").getBytes(UTF_8));
            if (fsync) {
                FileOperations.fsync(path, file.getFD());
            }
        }
        if (isNew) {
            DurableDirectory.sync(folder);
        }
    }

    /** Decrypts a line; the result is empty if the line is torn or damaged. */
    static String open(Path file, DataCipher cipher, String stored) {
        String line = SealedLines.open(cipher, stored);
        if (line == null && SealedLines.isDamaged(cipher, stored)) {
            LOG.error("An entry of the audit log {} is damaged or was altered, and is skipped", file);
        }
        return line == null ? "" : line;
    }

    /** Parses an entry, or returns null if the line is truncated. */
    static Value.@Nullable Struct parse(String line) {
        try {
            return Json.parse(line) instanceof Value.Struct entry ? entry : null;
        } catch (MalformedException torn) {
            return null;
        }
    }
}
