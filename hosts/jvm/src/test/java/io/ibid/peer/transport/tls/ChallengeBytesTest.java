package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECPrivateKeySpec;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.SecretKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Bytes on which the peers and servers of all releases must agree. They were computed with Python's hmac and zlib, and
 * never change.
 */
final class ChallengeBytesTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] CLIENT_HELLO = HEX.parseHex("160301000401000000");
    private static final List<SecretKey> SECRETS = List.of(secret("01".repeat(32)), secret("02".repeat(32)));

    private static SecretKey secret(String hex) {
        return DiscoverySecrets.of(HEX.parseHex(hex));
    }

    private static ByteArrayInputStream stream(String hex) {
        return new ByteArrayInputStream(HEX.parseHex(hex));
    }

    @ParameterizedTest
    @CsvSource({
        "OF_SHARED_KEY, 1, 170303001100000102030405060708090a0b0c0d0e0f, 170303001484c1fd8c00029071e9f5d83a01dfcbc49eaea5db",
        "OF_LOGIN, 2, 170303001101000102030405060708090a0b0c0d0e0f, 17030300249ebbc0aea41e710bd583177634e12e1f31af61582aa8fff10eb04916fd9c871c597dd2a3",
        "AUTHORITY_KEY, 1, 170303001102000102030405060708090a0b0c0d0e0f, 1703030014ee8dc4cbc9539a5026f6c29c1c1f797309d572e5"
    })
    void the_challenge_and_its_response_keep_their_bytes(
            Challenge.Secret asked, int secrets, String record, String response) throws IOException {
        Challenge challenge = Challenge.read(stream(record), CLIENT_HELLO);

        assertThat(challenge.asked()).isEqualTo(asked);
        assertThat(HEX.formatHex(challenge.encode())).isEqualTo(record);
        assertThat(HEX.formatHex(challenge.response(SECRETS.subList(0, secrets))))
                .isEqualTo(response);
        assertThat(challenge.readResponse(stream(response), List.of(SECRETS.get(secrets - 1))))
                .isTrue();
        assertThat(challenge.readResponse(stream(response), List.of(secret("03".repeat(32)))))
                .isFalse();
    }

    @Test
    void the_offer_and_the_denial_keep_their_bytes() {
        assertThat(Challenge.PROTOCOL).isEqualTo("ibid-challenge");
        assertThat(HEX.formatHex(Challenge.denial())).isEqualTo("15030300020231");
    }

    /** In two's complement, these private keys have 32, 33 and 31 bytes. */
    @ParameterizedTest
    @CsvSource({
        "1111111111111111111111111111111111111111111111111111111111111111, b04c8839b3e6ff47253dfb9a2ab7dfb1cdda524cd1a87c656cde268b73b79cca",
        "9999999999999999999999999999999999999999999999999999999999999999, b363bd772765bed54313b656404a01bada632dd9c9200d33f41a6b6b4b9bfc02",
        "0011111111111111111111111111111111111111111111111111111111111111, 11c1022e144074308a39ebd861c24073c52b7891f14265c83402e5aeaf45f6f5"
    })
    void an_authority_keeps_its_discovery_secret(String privateKey, String expected) throws GeneralSecurityException {
        ECPrivateKey key = (ECPrivateKey) KeyFactory.getInstance("EC")
                .generatePrivate(new ECPrivateKeySpec(
                        new BigInteger(privateKey, 16),
                        TappedLink.KEY.publicKey().getParams()));
        byte[] name = CertificateBuilder.name("ca");
        X509Certificate certificate = new CertificateBuilder(
                        name, name, PublicPoint.key(key), Instant.EPOCH, CertificateAuthority.NEVER)
                .asAuthority()
                .sign(key);
        CertificateAuthority authority = CertificateAuthority.parse(Pem.of(key) + Pem.of(certificate), "shop");

        assertThat(authority.issue(authority.publicKey(), Grant.UNRESTRICTED).discoverySecret())
                .isEqualTo(secret(expected));
    }
}
