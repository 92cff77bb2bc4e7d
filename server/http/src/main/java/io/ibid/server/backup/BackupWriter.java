package io.ibid.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.attachment.store.BlobDigest;
import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.encryption.SealedStream;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.version.Release;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a backup. It writes no file, and keeps one store entry or one block of an attachment in memory. All
 * attachments of a database share one ZIP entry, because a ZIP writer remembers each entry until the end. Used once.
 */
public final class BackupWriter {
    private static final Logger LOG = LoggerFactory.getLogger(BackupWriter.class);

    private static final int BLOCK_BYTES = 64 << 10;

    /** The size of one compression step, which takes about 0.1 ms. */
    private static final int STEP_BYTES = 2 << 10;

    private final ChecksumOutput checksum;
    private final ZipOutputStream zip;
    private final Runnable beforeStep;
    private DataCipher cipher = DataCipher.NONE;

    private interface Content {
        void writeTo(DataOutputStream data) throws IOException;
    }

    private BackupWriter(OutputStream out, Runnable beforeStep) {
        this.beforeStep = beforeStep;
        this.checksum = new ChecksumOutput(out);
        this.zip = new ZipOutputStream(checksum);
    }

    /**
     * Writes the databases into the stream. Closes neither. If they have a key, which is the same for all, it encrypts
     * the backup.
     *
     * @throws IOException when the stream fails
     * @throws IbidException when a database cannot be read; the stream then ends with the message, which
     *     {@link BackupFile} reports
     */
    public static Manifest write(List<BackupSource> sources, OutputStream out) throws IOException {
        return write(sources, out, () -> {});
    }

    /**
     * @param beforeStep called before each short step of compression. It may block, to leave the processor to others
     */
    public static Manifest write(List<BackupSource> sources, OutputStream out, Runnable beforeStep) throws IOException {
        try {
            return new BackupWriter(out, beforeStep).writeAll(sources);
        } catch (IbidException e) {
            try {
                out.write((BackupFormat.FAILURE_PREFIX + e.getMessage()).getBytes(UTF_8));
                out.flush();
            } catch (IOException unreported) {
                e.addSuppressed(unreported);
            }
            throw e;
        }
    }

    private Manifest writeAll(List<BackupSource> sources) throws IOException {
        Instant createdAt = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        writeHeader(sources.getFirst().encryptionKey());
        List<Manifest.Database> databases = new ArrayList<>();
        for (BackupSource source : sources) {
            try {
                databases.add(writeDatabase(source));
            } catch (IbidException e) {
                String cause = e.code() == ErrorCode.STORE_CLOSED ? "it was closed meanwhile" : e.getMessage();
                throw new IbidException(
                        e.code(), "Cannot back up the database " + source.databaseId() + ": " + cause, e);
            }
        }
        Manifest manifest = new Manifest(createdAt, Release.VERSION, databases);
        writeFile(BackupFormat.MANIFEST_ENTRY, manifest.toJson().getBytes(UTF_8));
        zip.setComment(BackupFormat.CHECKSUM_PREFIX + ChecksumOutput.PLACEHOLDER);
        zip.close();
        checksum.finish();
        return manifest;
    }

    private void writeHeader(@Nullable EncryptionKey key) throws IOException {
        int version = key == null ? BackupFormat.VERSION : BackupFormat.ENCRYPTED_VERSION;
        writeFile(BackupFormat.VERSION_ENTRY, (version + "\n").getBytes(UTF_8));
        if (key != null) {
            DataCipher ofBackup = DataCipher.random(JcaProvider.INSTANCE);
            writeFile(BackupFormat.KEY_ENTRY, key.wrap(ofBackup));
            cipher = ofBackup;
        }
    }

    private Manifest.Database writeDatabase(BackupSource source) throws IOException {
        String id = source.databaseId();
        if (source.encryptionKey() != null && !cipher.encrypts()) {
            throw new AssertionError("the encrypted database " + id + " would enter a plain backup");
        }
        SortedMap<String, byte[]> authFiles = source.authFiles();
        for (var file : authFiles.entrySet()) {
            writeFile(BackupFormat.authEntry(id, file.getKey()), file.getValue());
        }
        List<String> logFiles = writeLogFiles(source);
        long entries = writeStore(source);
        long files = writeAttachments(source);
        return new Manifest.Database(
                id,
                source.checkpoint().commit(),
                entries,
                files,
                List.copyOf(authFiles.keySet()),
                logFiles,
                source.store());
    }

    /** Writes the log files, and returns their paths. */
    private List<String> writeLogFiles(BackupSource source) throws IOException {
        List<String> paths = new ArrayList<>();
        for (var file : source.logFiles().entrySet()) {
            writeEntry(
                    BackupFormat.authEntry(source.databaseId(), Manifest.Database.logName(paths.size())),
                    Deflater.BEST_SPEED,
                    file.getValue()::writeTo);
            paths.add(file.getKey());
        }
        return paths;
    }

    private long writeStore(BackupSource source) throws IOException {
        long[] entries = {0};
        writeEntry(BackupFormat.storeEntry(source.databaseId()), Deflater.BEST_SPEED, data -> {
            StoreCheckpoint.EntryVisitor<IOException> writer = (key, value) -> {
                data.writeInt(key.length);
                data.write(key);
                data.writeInt(value.length);
                data.write(value);
                entries[0]++;
            };
            if (source.isVerbatim()) {
                source.checkpoint().forEachRawEntry(writer);
            } else {
                source.checkpoint().forEachEntry(writer);
            }
        });
        return entries[0];
    }

    /** Writes the attachments without compression, because most large ones are compressed already. */
    private long writeAttachments(BackupSource source) throws IOException {
        long[] files = {0};
        writeEntry(
                BackupFormat.attachmentsEntry(source.databaseId()),
                Deflater.NO_COMPRESSION,
                data -> source.checkpoint().forEachFile((id, length) -> {
                    if (source.isVerbatim() && !isIntact(source.blobs(), id, length)) {
                        return;
                    }
                    try (Blobs.Reading file = source.blobs().open(id.toString())) {
                        if (file != null) {
                            data.write(id.bytes());
                            data.writeLong(length);
                            copyContent(file, id, length, data);
                            files[0]++;
                        } else if (!source.isVerbatim()) {
                            throw damaged(id, "missing");
                        }
                    }
                }));
        return files[0];
    }

    /**
     * Reads a blob ahead of its copy, because one damaged blob must not prevent every base of an archive. A file that
     * opens but cannot be read counts as damaged.
     */
    private boolean isIntact(Blobs blobs, AttachmentId id, long length) throws IOException {
        boolean isOpen = false;
        try (Blobs.Reading file = blobs.open(id.toString())) {
            isOpen = file != null;
            if (file != null) {
                copyContent(file, id, length, new SteppedOutput(OutputStream.nullOutputStream()));
            }
            return isOpen;
        } catch (IbidException e) {
            if (!isOpen && e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            LOG.error("Cannot archive the attachment {}: {}", id, e.getMessage());
            return false;
        }
    }

    /**
     * Copies a blob and verifies its hash. Unlike the store's blocks, a file has no checksum that reading it would
     * check.
     */
    private void copyContent(Blobs.Reading file, AttachmentId id, long length, OutputStream data) throws IOException {
        BlobDigest digest = new BlobDigest();
        for (long at = 0; at < length; at += BLOCK_BYTES) {
            byte[] block = new byte[(int) Math.min(BLOCK_BYTES, length - at)];
            if (file.read(at, block, 0, block.length) < block.length) {
                throw damaged(id, "truncated");
            }
            digest.update(block);
            data.write(block);
        }
        if (!digest.finish().equals(id)) {
            throw damaged(id, "damaged");
        }
    }

    private static IbidException damaged(AttachmentId id, String how) {
        return new IbidException(
                ErrorCode.STORE_CORRUPT,
                "the file of the attachment " + id + " is " + how
                        + "; stop the process and run ibid check --salvage --data FOLDER");
    }

    private void writeFile(String name, byte[] content) throws IOException {
        writeEntry(name, Deflater.BEST_SPEED, data -> data.write(content));
    }

    private void writeEntry(String name, int level, Content content) throws IOException {
        zip.setLevel(cipher.encrypts() ? Deflater.NO_COMPRESSION : level);
        zip.putNextEntry(new ZipEntry(name));
        Deflater deflater = new Deflater(level);
        try {
            OutputStream entry = cipher.encrypts()
                    ? new DeflaterOutputStream(
                            SealedStream.sealing(cipher, name, new EntryOutput()), deflater, BLOCK_BYTES)
                    : new EntryOutput();
            DataOutputStream data =
                    new DataOutputStream(new BufferedOutputStream(new SteppedOutput(entry), BLOCK_BYTES));
            content.writeTo(data);
            data.close();
        } finally {
            deflater.end();
        }
        zip.closeEntry();
    }

    private final class SteppedOutput extends FilterOutputStream {
        SteppedOutput(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; done += STEP_BYTES) {
                beforeStep.run();
                out.write(bytes, offset + done, Math.min(STEP_BYTES, length - done));
            }
        }
    }

    /** The current entry. Closing it leaves the archive open. */
    private final class EntryOutput extends OutputStream {
        @Override
        public void write(int octet) throws IOException {
            zip.write(octet);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            zip.write(bytes, offset, length);
        }
    }
}
