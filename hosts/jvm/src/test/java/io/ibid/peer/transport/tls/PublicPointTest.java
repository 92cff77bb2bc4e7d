package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECPoint;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.math.ec.ECCurve;
import org.junit.jupiter.api.Test;

final class PublicPointTest {
    private final ECPublicKey key = generate();

    private static ECPublicKey generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return (ECPublicKey) generator.generateKeyPair().getPublic();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void a_compressed_key_is_read_back() {
        assertThat(PublicPoint.key(PublicPoint.of(key), key)).isEqualTo(key);
    }

    @Test
    void random_bytes_are_the_same_point_as_for_bouncy_castle_or_are_rejected_by_both() {
        ECCurve reference = CustomNamedCurves.getByName("secp256r1").getCurve();
        Random random = new Random(1);
        int points = 0;
        for (int i = 0; i < 100; i++) {
            byte[] point = new byte[PublicPoint.BYTES];
            random.nextBytes(point);
            point[0] = (byte) (2 + i % 2);
            org.bouncycastle.math.ec.ECPoint expected;
            try {
                expected = reference.decodePoint(point);
            } catch (IllegalArgumentException noPoint) {
                assertRejected(point);
                continue;
            }
            points++;
            assertThat(PublicPoint.key(point, key).getW())
                    .isEqualTo(new ECPoint(
                            expected.getAffineXCoord().toBigInteger(),
                            expected.getAffineYCoord().toBigInteger()));
        }
        assertThat(points).isBetween(30, 70);
    }

    @Test
    void another_length_or_prefix_and_a_coordinate_beyond_the_field_are_rejected() {
        byte[] point = PublicPoint.of(key);
        assertRejected(new byte[0]);
        assertRejected(Arrays.copyOf(point, PublicPoint.BYTES + 1));
        point[0] = 4;
        assertRejected(point);
        // The prime itself. It is 0 modulo the prime, and the curve has a point there.
        assertRejected(HexFormat.of().parseHex("02ffffffff00000001000000000000000000000000ffffffffffffffffffffffff"));
    }

    private void assertRejected(byte[] point) {
        assertThatThrownBy(() -> PublicPoint.key(point, key))
                .isInstanceOf(IbidException.class)
                .hasMessageContaining("not a point on the curve");
    }
}
