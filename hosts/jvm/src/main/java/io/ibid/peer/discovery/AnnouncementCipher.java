package io.ibid.peer.discovery;

import static io.ibid.peer.transport.tls.DiscoverySecrets.hmac;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.platform.Hex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Turns an {@link Announcement} into a DNS-SD service that only the peers of the same database and credential can read
 * or forge.
 *
 * <p>The service has a random name, and one TXT attribute for each of the peer's secrets. The attribute is the
 * announcement under AES-GCM, with a key derived from the secret, the name and the database id. A MAC follows that does
 * not depend on the database id, so a receiver can distinguish another database from another credential. Every
 * announcement gets a new name and thus a new key, so the GCM nonce is constant.
 *
 * <p>This hides the mesh from strangers, and keeps their floods out of the table of neighbours. It does not
 * authenticate a connection; TLS does. Immutable.
 */
final class AnnouncementCipher {
    private static final int NAME_BYTES = 8;
    private static final int MAC_BYTES = 8;
    private static final GCMParameterSpec GCM = new GCMParameterSpec(128, new byte[12]);
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The result of decrypting a service. */
    sealed interface Reading {}

    record Readable(Announcement announcement) implements Reading {}

    enum Unreadable implements Reading {
        OTHER_DATABASE,
        OTHER_CREDENTIAL
    }

    private final String databaseId;
    private final Map<String, SecretKey> secrets;
    private final List<SecretKey> recognized;

    AnnouncementCipher(Membership membership) {
        this.databaseId = membership.databaseId();
        this.secrets = membership.secrets();
        this.recognized = membership.orderedSecrets();
    }

    Discovery.Service seal(Announcement announcement) {
        byte[] random = new byte[NAME_BYTES];
        RANDOM.nextBytes(random);
        String name = Hex.format(random);
        Map<String, String> attributes = new TreeMap<>();
        secrets.forEach((attribute, secret) -> attributes.put(attribute, seal(secret, name, announcement.encode())));

        return new Discovery.Service(name, announcement.port(), attributes);
    }

    private String seal(SecretKey secret, String name, byte[] plaintext) {
        try {
            byte[] ciphertext = cipher(Cipher.ENCRYPT_MODE, secret, name).doFinal(plaintext);
            byte[] sealed = ByteBuffer.allocate(ciphertext.length + MAC_BYTES)
                    .put(ciphertext)
                    .put(mac(secret, name, ciphertext))
                    .array();
            return Base64.getUrlEncoder().withoutPadding().encodeToString(sealed);
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /**
     * Decrypts a service. It tries each secret on each known attribute, because one peer's next CA may be another
     * peer's only CA.
     */
    Reading open(String name, Map<String, String> attributes) {
        Reading reading = Unreadable.OTHER_CREDENTIAL;
        for (String attribute : Membership.ATTRIBUTES) {
            Reading next = open(name, attributes.getOrDefault(attribute, ""));
            if (next instanceof Readable) {
                return next;
            }
            reading = next == Unreadable.OTHER_DATABASE ? next : reading;
        }
        return reading;
    }

    private Reading open(String name, String attribute) {
        Reading reading = Unreadable.OTHER_CREDENTIAL;
        for (SecretKey secret : recognized) {
            try {
                byte[] ciphertext = verified(secret, name, attribute);
                if (ciphertext != null) {
                    return new Readable(Announcement.decode(
                            cipher(Cipher.DECRYPT_MODE, secret, name).doFinal(ciphertext)));
                }
            } catch (AEADBadTagException | IOException notForThisDatabase) {
                reading = Unreadable.OTHER_DATABASE;
            } catch (GeneralSecurityException e) {
                throw unsupported(e);
            }
        }
        return reading;
    }

    /** Returns the ciphertext of an attribute, or null unless the attribute was made with this secret. */
    private static byte @Nullable [] verified(SecretKey secret, String name, String attribute) {
        byte[] sealed;
        try {
            sealed = Base64.getUrlDecoder().decode(attribute);
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
        int length = sealed.length - MAC_BYTES;
        if (length < GCM.getTLen() / Byte.SIZE) {
            return null;
        }
        byte[] ciphertext = Arrays.copyOf(sealed, length);
        byte[] mac = Arrays.copyOfRange(sealed, length, sealed.length);
        return MessageDigest.isEqual(mac, mac(secret, name, ciphertext)) ? ciphertext : null;
    }

    private Cipher cipher(int mode, SecretKey secret, String name) throws GeneralSecurityException {
        byte[] key = hmac(secret, "ibid announcement key " + name, databaseId.getBytes(UTF_8));
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), GCM);
        return cipher;
    }

    private static byte[] mac(SecretKey secret, String name, byte[] ciphertext) {
        return Arrays.copyOf(hmac(secret, "ibid announcement mac " + name, ciphertext), MAC_BYTES);
    }

    private static IllegalStateException unsupported(GeneralSecurityException cause) {
        return new IllegalStateException("this Java runtime lacks AES-GCM", cause);
    }
}
