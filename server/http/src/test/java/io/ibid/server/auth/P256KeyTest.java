package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.transport.tls.PublicPoint;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

class P256KeyTest {
    private static final byte[] MESSAGE = {1, 2, 3};

    @Test
    void only_the_signature_of_this_key_over_this_message_is_accepted() throws Exception {
        KeyPair keys = new TestDevice().keys;
        P256Key key = new P256Key(PublicPoint.of((ECPublicKey) keys.getPublic()));

        check(keys, "SHA256withECDSA", key::verifiesDer);
        check(keys, "SHA256withECDSAinP1363Format", key::verifiesPlain);
        assertThat(key.verifiesDer(MESSAGE, new byte[] {0x30, 6, 2, 1, 0, 2, 1, 0}))
                .isFalse();
    }

    private static void check(KeyPair keys, String algorithm, BiPredicate<byte[], byte[]> verifies) throws Exception {
        byte[] signature = sign(keys, algorithm);
        assertThat(verifies.test(MESSAGE, signature)).isTrue();
        assertThat(verifies.test(new byte[] {1, 2}, signature)).isFalse();
        assertThat(verifies.test(MESSAGE, sign(new TestDevice().keys, algorithm)))
                .isFalse();
        for (int length : new int[] {0, signature.length - 1, signature.length + 1, 10_000}) {
            assertThat(verifies.test(MESSAGE, Arrays.copyOf(signature, length))).isFalse();
        }
        assertThat(verifies.test(MESSAGE, new byte[64])).isFalse();
    }

    private static byte[] sign(KeyPair keys, String algorithm) throws GeneralSecurityException {
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(keys.getPrivate());
        signer.update(MESSAGE);
        return signer.sign();
    }
}
