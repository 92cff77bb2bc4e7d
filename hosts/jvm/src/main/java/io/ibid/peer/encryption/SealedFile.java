package io.ibid.peer.encryption;

import io.ibid.peer.disk.DurableFile;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file that is written once, as a stream; a plain one under {@link DataCipher#NONE}. */
public record SealedFile(Path path, DataCipher cipher) {
    private static final String STREAM = "a temporary file";

    /** Returns a temporary file, whose key (if any) exists only in the returned object. The caller deletes the file. */
    public static SealedFile temporary(Path path, boolean isEncrypted) {
        return new SealedFile(path, isEncrypted ? DataCipher.random(JcaProvider.INSTANCE) : DataCipher.NONE);
    }

    /** Replaces a small file durably. Only its owner can read it, and it opens only under this name. */
    public static void writeWhole(DataCipher cipher, Path file, byte[] content) throws IOException {
        DurableFile.write(file, cipher.seal(contextOf(file), content), true);
    }

    /** @throws BrokenSealException if the file has changed since {@link #writeWhole} */
    public static byte[] readWhole(DataCipher cipher, Path file) throws IOException {
        byte[] content = cipher.open(contextOf(file), Files.readAllBytes(file));
        if (content == null) {
            throw new BrokenSealException("the file " + file);
        }
        return content;
    }

    private static String contextOf(Path file) {
        return "file " + file.getFileName();
    }

    public OutputStream write() throws IOException {
        return SealedStream.sealing(cipher, STREAM, Files.newOutputStream(path));
    }

    public InputStream read() throws IOException {
        return SealedStream.opening(cipher, STREAM, Files.newInputStream(path));
    }
}
