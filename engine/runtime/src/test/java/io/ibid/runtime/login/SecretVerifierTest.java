package io.ibid.runtime.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;

class SecretVerifierTest {
    @Test
    void the_hash_equals_the_pbkdf2_of_the_jdk() throws GeneralSecurityException {
        for (String secret : List.of("4711", "clé", "k".repeat(64), "k".repeat(65))) {
            PBEKeySpec input = new PBEKeySpec(secret.toCharArray(), "salt".getBytes(StandardCharsets.UTF_8), 100, 256);
            byte[] expected = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(input)
                    .getEncoded();

            assertThat(SecretVerifier.of(secret, "salt", 100).hash())
                    .isEqualTo(HexFormat.of().formatHex(expected));
        }
    }
}
