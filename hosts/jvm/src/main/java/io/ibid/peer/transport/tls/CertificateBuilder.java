package io.ibid.peer.transport.tls;

import static io.ibid.runtime.login.Der.element;
import static io.ibid.runtime.login.Der.oid;
import static io.ibid.runtime.login.Der.sequence;

import io.ibid.runtime.login.CertificateFields;
import io.ibid.runtime.login.Der;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Builds an X.509 certificate of version 3 (RFC 5280) that a P-256 key signs. Names are passed in DER. */
final class CertificateBuilder {
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    private static final String COMMON_NAME = "2.5.4.3";
    private static final String ORGANIZATION = "2.5.4.10";
    private static final String SUBJECT_KEY_IDENTIFIER = "2.5.29.14";
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String SUBJECT_ALT_NAME = "2.5.29.17";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String AUTHORITY_KEY_IDENTIFIER = "2.5.29.35";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";

    private static final int TAG_KEY_IDENTIFIER = 0x80;
    private static final int TAG_DNS_NAME = 0x82;
    private static final int TAG_IP_ADDRESS = 0x87;
    private static final int TAG_VERSION = 0xa0;

    private static final byte[] VERSION_3 = element(TAG_VERSION, Der.integer(BigInteger.valueOf(2)));
    private static final byte[] ECDSA_WITH_SHA256 = sequence(oid("1.2.840.10045.4.3.2"));
    private static final byte[] TRUE = element(Der.BOOLEAN, new byte[] {-1});

    // A bit string begins with the number of its unused bits.
    private static final byte[] SIGNS = element(Der.BIT_STRING, new byte[] {7, (byte) 0x80});
    private static final byte[] SIGNS_AND_CERTIFIES = element(Der.BIT_STRING, new byte[] {2, (byte) 0x84});

    private static final Pattern IP_ADDRESS = Pattern.compile(
            "(25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}|[0-9a-fA-F]*:[0-9a-fA-F:.]+");
    private static final int SERIAL_BITS = 127;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final PublicKey key;
    private final List<byte[]> fields;
    private final List<byte[]> extensions = new ArrayList<>();

    CertificateBuilder(byte[] issuer, byte[] subject, PublicKey key, Instant from, Instant until) {
        this.key = key;
        this.fields = List.of(
                VERSION_3,
                Der.integer(new BigInteger(SERIAL_BITS, RANDOM)),
                ECDSA_WITH_SHA256,
                issuer,
                sequence(time(from), time(until)),
                subject,
                key.getEncoded());
    }

    static byte[] name(String commonName) {
        return sequence(attribute(COMMON_NAME, commonName));
    }

    static byte[] name(String organization, String commonName) {
        return sequence(attribute(ORGANIZATION, organization), attribute(COMMON_NAME, commonName));
    }

    private static byte[] attribute(String type, String value) {
        return element(Der.SET, sequence(oid(type), element(Der.UTF8_STRING, value.getBytes(StandardCharsets.UTF_8))));
    }

    /** The subject may certify end entities, but no intermediate authority. */
    CertificateBuilder asAuthority() throws GeneralSecurityException {
        return criticalExtension(BASIC_CONSTRAINTS, sequence(TRUE, Der.integer(BigInteger.ZERO)))
                .criticalExtension(KEY_USAGE, SIGNS_AND_CERTIFIES)
                .extension(SUBJECT_KEY_IDENTIFIER, element(Der.OCTET_STRING, identifierOf(key)));
    }

    /** @param purpose {@link #SERVER_AUTH} or {@link #CLIENT_AUTH} */
    CertificateBuilder asEndEntity(String purpose) {
        return criticalExtension(BASIC_CONSTRAINTS, sequence())
                .criticalExtension(KEY_USAGE, SIGNS)
                .extension(EXTENDED_KEY_USAGE, sequence(oid(purpose)));
    }

    CertificateBuilder authorityKey(PublicKey issuer) throws GeneralSecurityException {
        return extension(AUTHORITY_KEY_IDENTIFIER, sequence(element(TAG_KEY_IDENTIFIER, identifierOf(issuer))));
    }

    /**
     * Returns the SHA-1 of the key's bits, as RFC 5280 suggests. It must equal the identifier in the certificate of a
     * stored authority.
     */
    private static byte[] identifierOf(PublicKey key) throws GeneralSecurityException {
        ByteBuffer info = ByteBuffer.wrap(Der.readContent(ByteBuffer.wrap(key.getEncoded())));
        Der.readContent(info); // the algorithm
        byte[] bits = Der.readContent(info);
        return MessageDigest.getInstance("SHA-1").digest(Arrays.copyOfRange(bits, 1, bits.length));
    }

    /** @param hosts DNS names and IP addresses */
    CertificateBuilder hosts(Collection<String> hosts) throws UnknownHostException {
        List<byte[]> names = new ArrayList<>();
        for (String host : hosts) {
            names.add(
                    IP_ADDRESS.matcher(host).matches()
                            ? element(
                                    TAG_IP_ADDRESS, InetAddress.getByName(host).getAddress())
                            : element(TAG_DNS_NAME, host.getBytes(StandardCharsets.US_ASCII)));
        }
        return extension(SUBJECT_ALT_NAME, sequence(names.toArray(new byte[0][])));
    }

    CertificateBuilder extension(String type, byte[] value) {
        extensions.add(sequence(oid(type), element(Der.OCTET_STRING, value)));
        return this;
    }

    private CertificateBuilder criticalExtension(String type, byte[] value) {
        extensions.add(sequence(oid(type), TRUE, element(Der.OCTET_STRING, value)));
        return this;
    }

    X509Certificate sign(PrivateKey issuer) throws GeneralSecurityException {
        List<byte[]> all = new ArrayList<>(fields);
        if (!extensions.isEmpty()) {
            all.add(element(CertificateFields.EXTENSIONS_TAG, sequence(extensions.toArray(new byte[0][]))));
        }
        byte[] body = sequence(all.toArray(new byte[0][]));
        byte[] signature = element(Der.BIT_STRING, new byte[1], P256Signatures.signInDer(issuer, body));
        return Pem.certificate(sequence(body, ECDSA_WITH_SHA256, signature));
    }

    /** RFC 5280 demands two digits for the years from 1950 to 2049, and four for the others. */
    private static byte[] time(Instant instant) {
        int year = instant.atOffset(ZoneOffset.UTC).getYear();
        boolean isShort = year >= 1950 && year < 2050;
        DateTimeFormatter format =
                DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
        String text = format.format(instant).substring(isShort ? 2 : 0);
        return element(isShort ? UTC_TIME : GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }
}
