package io.ibid.peer.runtime.folder;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.encryption.BrokenSealException;
import io.ibid.peer.encryption.DataCipher;
import io.ibid.peer.transport.tls.P256Signatures;
import io.ibid.peer.transport.tls.PublicPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The P-256 key pair of one database directory: it names the device towards its remote peers. Made once and kept in {@code device_key}
 * (PKCS#8) and {@code device_key.pub} (X.509), both DER.
 */
public final class DeviceKey implements Signatures {
    static final String PRIVATE_FILE = "device_key";
    static final String PUBLIC_FILE = "device_key.pub";

    private final Path directory;
    private final KeyPair pair;
    private final byte[] publicPoint;

    private DeviceKey(Path directory, PrivateKey privateKey, ECPublicKey publicKey) {
        this.directory = directory;
        this.pair = new KeyPair(publicKey, privateKey);
        this.publicPoint = PublicPoint.of(publicKey);
    }

    /**
     * Reads the key pair, or makes one in a directory that has none.
     *
     * @throws IbidException {@code store/corrupt} when one of its files is damaged, as far as that shows at a glance: see {@link #check}
     */
    static DeviceKey open(Path directory, DataCipher cipher) {
        Path privateFile = directory.resolve(PRIVATE_FILE);
        Path publicFile = directory.resolve(PUBLIC_FILE);
        try {
            FileTree.create(directory);
            if (!Files.exists(privateFile)) {
                KeyPair pair = generate();
                // The private file comes last: it is what says that the pair is complete.
                cipher.writeFile(publicFile, pair.getPublic().getEncoded());
                cipher.writeFile(privateFile, pair.getPrivate().getEncoded());
            }
            byte[] privateBytes = readFile(cipher, privateFile);
            byte[] publicBytes = readFile(cipher, publicFile);
            KeyFactory keys = KeyFactory.getInstance("EC");
            PrivateKey privateKey =
                    read(privateFile, () -> keys.generatePrivate(new PKCS8EncodedKeySpec(privateBytes)));
            PublicKey publicKey = read(publicFile, () -> keys.generatePublic(new X509EncodedKeySpec(publicBytes)));
            if (!(publicKey instanceof ECPublicKey point) || !PublicPoint.isOnCurve(point)) {
                throw damaged(publicFile, null);
            }
            if (!(privateKey instanceof ECPrivateKey number)
                    || !number.getParams().getCurve().equals(point.getParams().getCurve())) {
                throw damaged(privateFile, null);
            }
            return new DeviceKey(directory, privateKey, point);
        } catch (IOException | GeneralSecurityException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "Cannot read the device key in " + directory + ": " + e.getMessage(), e);
        }
    }

    private static byte[] readFile(DataCipher cipher, Path file) throws IOException {
        try {
            return cipher.readFile(file);
        } catch (BrokenSealException e) {
            throw damaged(file, e);
        }
    }

    static KeyPair generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot generate a device key: " + e.getMessage(), e);
        }
    }

    private interface Reading<K> {
        K key() throws InvalidKeySpecException;
    }

    private static <K> K read(Path file, Reading<K> reading) {
        try {
            return reading.key();
        } catch (InvalidKeySpecException e) {
            throw damaged(file, e);
        }
    }

    private static IbidException damaged(Path file, @Nullable Exception cause) {
        return new IbidException(
                ErrorCode.STORE_CORRUPT,
                "The file " + file + " is damaged; restore the folder from a backup, or delete " + file.getParent()
                        + " to give the device a new key and keep its documents",
                cause);
    }

    /**
     * Makes sure that the two keys belong together, which takes too long for each opening.
     *
     * @throws IbidException {@code store/corrupt} when they do not
     */
    void check() {
        try {
            ECPublicKey derived = PublicPoint.key((ECPrivateKey) pair.getPrivate());
            if (!Arrays.equals(PublicPoint.of(derived), publicPoint)) {
                throw damaged(directory.resolve(PRIVATE_FILE), null);
            }
            // A point that ends in zero bits can be read from a file that calls them unused.
            if (!Arrays.equals(derived.getEncoded(), pair.getPublic().getEncoded())) {
                throw damaged(directory.resolve(PUBLIC_FILE), null);
            }
        } catch (GeneralSecurityException e) {
            throw damaged(directory.resolve(PRIVATE_FILE), e);
        }
    }

    /** The compressed public point, 33 bytes. */
    byte[] publicPoint() {
        return publicPoint.clone();
    }

    public KeyPair pair() {
        return pair;
    }

    @Override
    public byte[] sign(byte[] message) {
        try {
            return P256Signatures.sign(pair.getPrivate(), message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the device key cannot sign: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean isSigned(PeerKey signer, byte[] message, byte[] signature) {
        try {
            return P256Signatures.verify(
                    PublicPoint.key(signer.bytes(), (ECPublicKey) pair.getPublic()), message, signature);
        } catch (GeneralSecurityException | IbidException e) {
            return false; // neither a key nor a signature that anybody could have made
        }
    }

    /** The peer key as text: {@code pk} and the public point in base64url without padding. */
    public String peerKey() {
        return "pk" + Base64.getUrlEncoder().withoutPadding().encodeToString(publicPoint);
    }
}
