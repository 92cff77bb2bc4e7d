package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.encryption.BrokenSealException;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.transport.tls.PublicPoint;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.NoSuchAlgorithmException;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The files of a {@link DeviceKey}: {@code device_key} (PKCS#8), {@code device_key.pub} (X.509), both DER, and
 * {@code device_key.copy}, which has the public and then the private key. Any one of them may be lost. Deriving the
 * public key proves that two keys belong together, but takes too long for each opening, so it is done only when the
 * files disagree. Used once.
 */
final class DeviceKeyFiles {
    private static final Logger LOG = Logs.of(DeviceKeyFiles.class);

    static final String PRIVATE_FILE = "device_key";
    static final String PUBLIC_FILE = "device_key.pub";
    private static final String COPY_FILE = "device_key.copy";
    private static final List<String> FILES = List.of(PUBLIC_FILE, PRIVATE_FILE, COPY_FILE);

    private static final int PUBLIC_BYTES = 91;

    private final Path directory;
    private final DataCipher cipher;

    DeviceKeyFiles(Path directory, DataCipher cipher) {
        this.directory = directory;
        this.cipher = cipher;
    }

    /**
     * Returns whether the public key's file has the length of a sealed key; null if the length is neither that nor that
     * of a plain key.
     */
    static @Nullable Boolean looksSealed(Path directory) {
        long overhead = directory.resolve(PUBLIC_FILE).toFile().length() - PUBLIC_BYTES;
        return overhead == 0 || overhead == DataCipher.OVERHEAD_BYTES ? Boolean.valueOf(overhead > 0) : null;
    }

    /** Returns whether the cipher opens one of the files, or none of them exists. */
    static boolean isSealedWith(Path directory, DataCipher cipher) {
        DeviceKeyFiles files = new DeviceKeyFiles(directory, cipher);
        try {
            for (String name : FILES) {
                if (files.read(name).length > 0) {
                    return true;
                }
            }
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "Cannot read the device key in " + directory + ": " + e, e);
        }
        return FILES.stream().noneMatch(name -> Files.exists(directory.resolve(name)));
    }

    /** Returns the public key followed by the private one, or null unless the files agree on both. */
    byte @Nullable [] readIfIntact() throws IOException {
        byte[] copy = read(COPY_FILE);
        return copy.length > PUBLIC_BYTES && Arrays.equals(copy, joined(read(PUBLIC_FILE), read(PRIVATE_FILE)))
                ? copy
                : null;
    }

    /** Parses a public key that is followed by its private key. Returns null if either is damaged. */
    static @Nullable KeyPair parse(byte[] both) {
        int split = Math.min(PUBLIC_BYTES, both.length);
        ECPublicKey publicKey = parsePublic(Arrays.copyOf(both, split));
        ECPrivateKey privateKey = parsePrivate(Arrays.copyOfRange(both, split, both.length));
        return publicKey == null || privateKey == null ? null : new KeyPair(publicKey, privateKey);
    }

    /**
     * Returns the key pair, and rewrites the files that do not hold it. Returns null if no intact private key is left.
     */
    @Nullable
    KeyPair recover() throws IOException {
        byte[] publicBytes = read(PUBLIC_FILE);
        byte[] privateBytes = read(PRIVATE_FILE);
        byte[] copy = read(COPY_FILE);
        if (Arrays.equals(copy, joined(publicBytes, privateBytes))) {
            return parse(copy);
        }
        int split = Math.min(PUBLIC_BYTES, copy.length);
        KeyPair pair = choose(
                derive(privateBytes),
                publicBytes,
                derive(Arrays.copyOfRange(copy, split, copy.length)),
                Arrays.copyOf(copy, split));
        if (pair != null) {
            repair(pair, publicBytes, privateBytes);
        }
        return pair;
    }

    /**
     * Chooses the intact key pair. Most damaged private keys are valid keys too, so a private key is accepted only if a
     * public key confirms it, or if no intact public key is left.
     */
    private static @Nullable KeyPair choose(
            @Nullable KeyPair first, byte[] publicBytes, @Nullable KeyPair copy, byte[] copiedPublicBytes) {
        for (byte[] witness : List.of(publicBytes, copiedPublicBytes)) {
            for (KeyPair pair : Arrays.asList(first, copy)) {
                if (pair != null && Arrays.equals(pair.getPublic().getEncoded(), witness)) {
                    return pair;
                }
            }
        }
        return parsePublic(publicBytes) == null && parsePublic(copiedPublicBytes) == null ? first : null;
    }

    /** Rewrites the damaged files. The key is usable even if they cannot be written, as on a full disk. */
    private void repair(KeyPair pair, byte[] publicBytes, byte[] privateBytes) {
        try {
            restore(PUBLIC_FILE, publicBytes, pair.getPublic().getEncoded());
            restore(PRIVATE_FILE, privateBytes, pair.getPrivate().getEncoded());
            writeCopy(pair);
        } catch (IOException e) {
            LOG.warn(
                    "Completing the device key in {} failed, and is left to the next opening: {}",
                    directory,
                    e.toString());
        }
    }

    private void restore(String name, byte[] found, byte[] wanted) throws IOException {
        if (!Arrays.equals(found, wanted)) {
            SealedFile.writeWhole(cipher, directory.resolve(name), wanted);
            LOG.warn("The file {} was damaged, missing or outdated, and is restored", directory.resolve(name));
        }
    }

    /**
     * Replaces the key pair so that no old key can come back after a crash: the old private key is deleted first, and
     * the new one completes the pair.
     */
    void replace(KeyPair pair) throws IOException {
        FileOperations.delete(directory.resolve(COPY_FILE));
        FileOperations.delete(directory.resolve(PRIVATE_FILE));
        SealedFile.writeWhole(
                cipher, directory.resolve(PUBLIC_FILE), pair.getPublic().getEncoded());
        SealedFile.writeWhole(
                cipher, directory.resolve(PRIVATE_FILE), pair.getPrivate().getEncoded());
        writeCopy(pair);
    }

    private void writeCopy(KeyPair pair) throws IOException {
        SealedFile.writeWhole(
                cipher,
                directory.resolve(COPY_FILE),
                joined(pair.getPublic().getEncoded(), pair.getPrivate().getEncoded()));
    }

    private static byte[] joined(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    /**
     * Returns the file's content; empty if the file is missing or its seal is broken. Any other error may be transient,
     * and does not count as damage.
     */
    private byte[] read(String name) throws IOException {
        try {
            return SealedFile.readWhole(cipher, directory.resolve(name));
        } catch (NoSuchFileException | BrokenSealException lost) {
            return new byte[0];
        }
    }

    /** Returns the key pair of a private key; null unless the bytes are one. */
    private static @Nullable KeyPair derive(byte[] privateBytes) {
        ECPrivateKey key = parsePrivate(privateBytes);
        try {
            return key == null ? null : new KeyPair(PublicPoint.key(key), key);
        } catch (GeneralSecurityException | IbidException | IllegalArgumentException damaged) {
            return null;
        }
    }

    private static @Nullable ECPrivateKey parsePrivate(byte[] bytes) {
        try {
            return (ECPrivateKey) KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw PublicPoint.missingCurves(e);
        } catch (GeneralSecurityException damaged) {
            return null;
        }
    }

    private static @Nullable ECPublicKey parsePublic(byte[] bytes) {
        try {
            ECPublicKey key = (ECPublicKey) KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(bytes));
            return PublicPoint.isOnCurve(key) ? key : null;
        } catch (NoSuchAlgorithmException e) {
            throw PublicPoint.missingCurves(e);
        } catch (GeneralSecurityException damaged) {
            return null;
        }
    }
}
