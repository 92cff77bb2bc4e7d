package io.ibid.transfer;

import io.ibid.core.env.Logs;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import io.ibid.transfer.csv.CsvDocumentWriter.Destination;
import io.ibid.transfer.file.FileName;
import io.ibid.transfer.file.UnixFileType;
import io.ibid.transfer.message.CommandFailure;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A file to export to. A regular file gets its name only at {@link #commit}, so that a partial export never looks
 * complete. Links are followed, and pipes and devices are written to directly.
 */
final class OutputFile implements AutoCloseable {
    private final Path target;
    /** The temporary file, or null for a pipe or device. */
    private final @Nullable Path partial;

    private final FileChannel channel;
    private final OutputStream encoded;
    private final Writer writer;

    /**
     * Opens the file. Only its owner can read a new one.
     *
     * @param replaces whether an existing file is replaced, keeping its permissions; otherwise it is an error
     */
    OutputFile(Path file, boolean replaces) throws IOException {
        if (Files.isDirectory(file)) {
            throw CommandFailure.failure(file + " is a folder");
        }
        if (Files.exists(file) && !replaces) {
            throw CommandFailure.failure(file + " exists; add --force to replace it");
        }
        boolean isStream = Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !Files.isRegularFile(file);
        this.target = !isStream && Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        this.partial = isStream ? null : partialBeside(target);
        if (partial != null) {
            DurableFile.createOwnerOnly(partial);
        }
        this.channel = FileChannel.open(
                partial == null ? target : partial,
                StandardOpenOption.WRITE,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING);
        if (partial != null
                && Files.exists(target)
                && Files.getFileAttributeView(target, PosixFileAttributeView.class) != null) {
            Files.setPosixFilePermissions(partial, Files.getPosixFilePermissions(target));
        }
        OutputStream bytes = Channels.newOutputStream(channel);
        this.encoded = FileName.of(file).isGzip() ? new GZIPOutputStream(bytes, 1 << 16) : bytes;
        this.writer = new BufferedWriter(new OutputStreamWriter(encoded, StandardCharsets.UTF_8), 1 << 16);
    }

    /**
     * Returns a temporary name that is unique, so that two exports to one target do not write into each other's file.
     */
    private static Path partialBeside(Path target) {
        String unique = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        Path partial = target.resolveSibling(target.getFileName() + "." + unique + ".partial");
        FileOperations.discardAtExit(partial);
        return partial;
    }

    Writer writer() {
        return writer;
    }

    Destination destination() {
        if (partial != null) {
            return Destination.FILE;
        }
        return UnixFileType.DEVICE.isTypeOf(target) ? Destination.TERMINAL : Destination.STREAM;
    }

    /**
     * Returns the target's folder, which has space for an export and so also for temporary files. Returns null for a
     * pipe or device.
     */
    @Nullable
    Path folder() {
        return partial == null ? null : partial.getParent();
    }

    /** Makes the file durable and gives it its name. */
    void commit() throws IOException {
        writer.flush();
        if (encoded instanceof GZIPOutputStream gzip) {
            gzip.finish();
        }
        if (partial != null) {
            FileOperations.fsync(channel);
            writer.close();
            FileOperations.rename(partial, target);
            fsyncName();
        }
    }

    /** The export is complete by now, and a write-only folder or a network drive may refuse this fsync. */
    private void fsyncName() {
        try {
            FileOperations.fsyncName(target);
        } catch (IOException e) {
            Logs.of(OutputFile.class)
                    .warn(
                            "Cannot fsync the folder of {}, so a power cut may undo the export: {}",
                            target,
                            e.toString());
        }
    }

    @Override
    public void close() throws IOException {
        try {
            writer.close();
        } finally {
            if (partial != null) {
                FileOperations.discard(partial);
            }
        }
    }
}
