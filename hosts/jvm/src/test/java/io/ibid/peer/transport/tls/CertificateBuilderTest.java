package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.transport.TestKeys;
import io.ibid.runtime.login.Der;
import io.ibid.runtime.login.EncodedCredential;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The releases have built their certificates with Bouncy Castle, and signed with the JDK's P1363 format. Both are the
 * references here.
 */
@Tag("slow")
@SuppressWarnings("JavaUtilDate") // Bouncy Castle takes dates
class CertificateBuilderTest {
    private static final Instant FROM = Instant.parse("2049-12-31T23:59:59.999Z");
    private static final Instant UNTIL = Instant.parse("2050-01-01T00:00:00Z");

    private final KeyPair pair = TestKeys.device();
    private final CertificateBuilder builder = new CertificateBuilder(
            CertificateBuilder.name("büro", "CA"), CertificateBuilder.name("till"), pair.getPublic(), FROM, UNTIL);

    private X509v3CertificateBuilder referenceFor(X509Certificate ours) {
        return new JcaX509v3CertificateBuilder(
                new X500Name("O=büro,CN=CA"),
                ours.getSerialNumber(),
                Date.from(FROM),
                Date.from(UNTIL),
                new X500Name("CN=till"),
                pair.getPublic());
    }

    private void assertSameBytes(X509Certificate ours, X509v3CertificateBuilder reference) throws Exception {
        Certificate expected = reference
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()))
                .toASN1Structure();
        assertThat(ours.getTBSCertificate())
                .isEqualTo(expected.getTBSCertificate().getEncoded());
        ours.verify(pair.getPublic());
    }

    @Test
    void a_certificate_without_extensions_has_the_bytes_of_the_reference() throws Exception {
        X509Certificate ours = builder.sign(pair.getPrivate());

        assertSameBytes(ours, referenceFor(ours));
    }

    @Test
    void an_authority_has_the_bytes_of_the_reference() throws Exception {
        X509Certificate ours =
                builder.asAuthority().authorityKey(pair.getPublic()).sign(pair.getPrivate());

        JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
        assertSameBytes(
                ours,
                referenceFor(ours)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(
                                Extension.keyUsage,
                                true,
                                new KeyUsage(KeyUsage.keyCertSign | KeyUsage.digitalSignature))
                        .addExtension(
                                Extension.subjectKeyIdentifier,
                                false,
                                identifiers.createSubjectKeyIdentifier(pair.getPublic()))
                        .addExtension(
                                Extension.authorityKeyIdentifier,
                                false,
                                identifiers.createAuthorityKeyIdentifier(pair.getPublic())));
    }

    @Test
    void an_end_entity_has_the_bytes_of_the_reference() throws Exception {
        X509Certificate ours = builder.asEndEntity(CertificateBuilder.SERVER_AUTH)
                .hosts(List.of("*.example.com", "127.0.0.1", "::1"))
                .extension(EncodedCredential.SUCCESSOR_OID, Der.element(Der.OCTET_STRING, new byte[300]))
                .sign(pair.getPrivate());

        GeneralName[] hosts = {
            new GeneralName(GeneralName.dNSName, "*.example.com"),
            new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
            new GeneralName(GeneralName.iPAddress, "::1")
        };
        assertSameBytes(
                ours,
                referenceFor(ours)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                        .addExtension(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
                        .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(hosts))
                        .addExtension(
                                new ASN1ObjectIdentifier(EncodedCredential.SUCCESSOR_OID),
                                false,
                                new DEROctetString(new byte[300])));
    }

    /** One signature in 128 has a number with a leading zero byte, and the loop ends with the first. */
    @Test
    void signatures_agree_with_the_p1363_format_of_the_jdk() throws Exception {
        Signature reference = Signature.getInstance("SHA256withECDSAinP1363Format");
        byte[] message = {1, 2, 3};
        byte[] ours;
        do {
            ours = P256Signatures.sign(pair.getPrivate(), message);
        } while (ours[0] != 0 && ours[32] != 0);

        reference.initVerify(pair.getPublic());
        reference.update(message);
        assertThat(reference.verify(ours)).isTrue();
        assertThat(P256Signatures.verify(pair.getPublic(), message, ours)).isTrue();
        reference.initSign(pair.getPrivate());
        reference.update(message);
        assertThat(P256Signatures.verify(pair.getPublic(), message, reference.sign()))
                .isTrue();
        assertThat(P256Signatures.verify(pair.getPublic(), new byte[1], ours)).isFalse();
        assertThat(P256Signatures.verify(pair.getPublic(), message, new byte[63]))
                .isFalse();
    }

    @Test
    void a_private_key_gives_its_public_key() throws Exception {
        for (int i = 0; i < 20; i++) {
            KeyPair keys = TestKeys.device();
            assertThat(PublicPoint.key((ECPrivateKey) keys.getPrivate())).isEqualTo(keys.getPublic());
        }
    }
}
