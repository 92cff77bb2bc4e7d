package io.ibid.peer.encryption;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file that is written once, as a stream; a plain one under {@link DataCipher#NONE}. */
public record SealedFile(Path path, DataCipher cipher) {
    private static final String STREAM = "a temporary file";

    /** Its key, if it has one, exists only in this object. The caller deletes the file. */
    public static SealedFile temporary(Path path, boolean isEncrypted) {
        return new SealedFile(path, isEncrypted ? DataCipher.random() : DataCipher.NONE);
    }

    public OutputStream write() throws IOException {
        return cipher.sealing(STREAM, Files.newOutputStream(path));
    }

    public InputStream read() throws IOException {
        return cipher.opening(STREAM, Files.newInputStream(path));
    }
}
