package io.ibid.server.auth;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.encryption.BrokenSealException;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Stores the hash of the generated API key beside the data, as one line {@code sha256 HEX} in
 * {@code ditto_auth/http_api_key}. The key itself is handed over once, when it is generated. An operator who has lost it
 * deletes the file, and the next start generates another key.
 */
public final class ApiKeyFile {
    private static final String PREFIX = "sha256 ";

    private final Path folder;
    private final Path path;
    private final DataCipher cipher;

    public ApiKeyFile(Path databaseDirectory, DataCipher cipher) {
        this.cipher = cipher;
        this.folder = databaseDirectory.resolve("ditto_auth");
        this.path = folder.resolve("http_api_key");
    }

    /**
     * A saved or a new key.
     *
     * @param text the new key, which is to be shown; null if the key was generated at an earlier start
     */
    public record Kept(ApiKey key, @Nullable String text) {}

    /**
     * Returns the saved key, or a new one, which is not saved yet.
     *
     * @throws IbidException naming the file if it cannot be read
     */
    public Kept readOrGenerate(SecureRandom random) {
        ApiKey saved = read();
        if (saved != null) {
            return new Kept(saved, null);
        }
        String text = ApiKey.generate(random);
        return new Kept(ApiKey.of(text), text);
    }

    /** Returns the saved key, or null. */
    public @Nullable ApiKey read() {
        try {
            return Files.exists(path)
                    ? ApiKey.ofHash(parse(new String(SealedFile.readWhole(cipher, path), StandardCharsets.US_ASCII)))
                    : null;
        } catch (BrokenSealException e) {
            throw damaged();
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot read the API key in " + path + ": " + e, e);
        }
    }

    /**
     * Saves the key's hash.
     *
     * @throws IbidException naming the file if it cannot be written
     */
    public void save(ApiKey key) {
        String line = PREFIX + HexFormat.of().formatHex(key.hash()) + "\n";
        try {
            DurableDirectory.create(folder);
            SealedFile.writeWhole(cipher, path, line.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot save the API key in " + path + ": " + e, e);
        }
    }

    boolean exists() {
        return Files.exists(path);
    }

    /** Deletes the file, so that the next start generates a new key. */
    void delete() throws IOException {
        FileOperations.delete(path);
        DurableDirectory.sync(folder);
    }

    private byte[] parse(String content) {
        String line = content.strip();
        if (!line.startsWith(PREFIX) || line.length() != PREFIX.length() + 64) {
            throw damaged();
        }
        try {
            return HexFormat.of().parseHex(line.substring(PREFIX.length()));
        } catch (IllegalArgumentException e) {
            throw damaged();
        }
    }

    private IbidException damaged() {
        return new IbidException(
                ErrorCode.STORE_CORRUPT, path + " does not hold the hash of an API key; delete it to get a new key");
    }
}
