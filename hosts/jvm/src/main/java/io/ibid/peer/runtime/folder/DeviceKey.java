package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.platform.OnFirstUse;
import io.ibid.peer.transport.tls.P256Signatures;
import io.ibid.peer.transport.tls.PublicPoint;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The P-256 key pair of one database directory, which identifies the device to its remote peers. {@link DeviceKeyFiles}
 * stores it.
 */
public final class DeviceKey implements Signatures {
    private static final Logger LOG = Logs.of(DeviceKey.class);

    /** How opening treats a folder that has no intact private key left. */
    enum IfLost {
        /** Fails the opening. For a server, whose devices trust its key. */
        REFUSE,
        /** Generates a new key, and keeps the documents. For a device, which has no operator. */
        RENEW
    }

    private final Supplier<KeyPair> pair;
    private final byte[] publicPoint;

    private DeviceKey(KeyPair pair) {
        this(PublicPoint.of((ECPublicKey) pair.getPublic()), () -> pair);
    }

    private DeviceKey(byte[] publicPoint, Supplier<KeyPair> pair) {
        this.pair = pair;
        this.publicPoint = publicPoint;
    }

    /**
     * Reads the key pair and repairs its files, or generates one in a directory that has none. An operator asks for a
     * new key by deleting {@code device_key}; on a device, that file is restored like any other.
     *
     * @throws IbidException {@code store/corrupt} when the key is lost, and may not be renewed
     */
    static DeviceKey open(Path directory, DataCipher cipher, IfLost ifLost) {
        try {
            FileTree.create(directory);
            DeviceKeyFiles files = new DeviceKeyFiles(directory, cipher);
            byte[] intact = mayLackCurves() ? null : files.readIfIntact();
            byte[] point = intact == null ? null : PublicPoint.ofEncoded(intact);
            if (intact != null && point != null) {
                return new DeviceKey(point, new OnFirstUse<>(() -> parse(intact, directory)));
            }
            boolean wasDeleted = !Files.exists(directory.resolve(DeviceKeyFiles.PRIVATE_FILE));
            KeyPair pair = wasDeleted && ifLost == IfLost.REFUSE ? null : files.recover();
            if (pair == null) {
                if (!wasDeleted && ifLost == IfLost.REFUSE) {
                    throw lost(directory);
                }
                if (Files.exists(directory.resolve(DeviceKeyFiles.PUBLIC_FILE))) {
                    LOG.warn(
                            "The device key in {} is damaged or was deleted, so this peer gets a new one. It keeps its documents",
                            directory);
                }
                pair = generate();
                files.replace(pair);
            }
            return new DeviceKey(pair);
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "Cannot open the device key in " + directory + ": " + e.getMessage(), e);
        }
    }

    private static KeyPair parse(byte[] encoded, Path directory) {
        KeyPair pair = DeviceKeyFiles.parse(encoded);
        if (pair == null) {
            throw lost(directory);
        }
        return pair;
    }

    /** Before Java 22, jlink can leave out the elliptic curves. Parsing the key makes the opening report that. */
    private static boolean mayLackCurves() {
        return List.of("17", "18", "19", "20", "21").contains(System.getProperty("java.specification.version", ""));
    }

    private static IbidException lost(Path directory) {
        Path file = directory.resolve(DeviceKeyFiles.PRIVATE_FILE);
        return new IbidException(
                ErrorCode.STORE_CORRUPT,
                "The file " + file + " is damaged, and has no intact copy; restore the folder from a backup, or delete"
                        + " that file to give this peer a new key and keep its documents");
    }

    static KeyPair generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw PublicPoint.missingCurves(e);
        } catch (GeneralSecurityException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot generate a device key: " + e.getMessage(), e);
        }
    }

    /** Returns the compressed public point, 33 bytes. */
    byte[] publicPoint() {
        return publicPoint.clone();
    }

    /** The first call parses the key, and so loads the JDK's elliptic curves. */
    public KeyPair pair() {
        return pair.get();
    }

    @Override
    public byte[] sign(byte[] message) {
        try {
            return P256Signatures.sign(pair().getPrivate(), message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the device key cannot sign: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean isSigned(PeerKey signer, byte[] message, byte[] signature) {
        try {
            return P256Signatures.verify(
                    PublicPoint.key(signer.bytes(), (ECPublicKey) pair().getPublic()), message, signature);
        } catch (GeneralSecurityException | IbidException e) {
            return false; // neither a key nor a signature that anybody could have made
        }
    }

    /** Returns the peer key as a string: {@code pk} and the public point in base64url without padding. */
    public String peerKey() {
        return "pk" + Base64.getUrlEncoder().withoutPadding().encodeToString(publicPoint);
    }
}
