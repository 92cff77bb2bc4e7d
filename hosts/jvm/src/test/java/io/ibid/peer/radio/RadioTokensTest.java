package io.ibid.peer.radio;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.RadioScheduler;
import io.ibid.peer.discovery.Membership;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

final class RadioTokensTest {
    private static final PeerKey SELF = PeerKey.parse("pkAq" + "Zx9".repeat(14));

    /**
     * Computed from the description in the manual with Python's hmac. Released peers must continue to recognize each
     * other.
     */
    private static final byte[] RECORDED = HexFormat.of().parseHex("01020304175662108cbd");

    /** Each secret is the name of its credential. */
    static RadioTokens tokens(String databaseId, long syncGroup, String... credentials) {
        Map<String, SecretKey> secrets = new LinkedHashMap<>();
        for (String name : credentials) {
            secrets.put(name, new SecretKeySpec(name.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        }
        return new RadioTokens(new Membership(SELF, databaseId, syncGroup, secrets));
    }

    @Test
    void a_token_needs_the_secret_the_database_and_the_sync_group() {
        assertThat(tokens("demo", 7, "key").read(RECORDED)).hasValue(0xa1b2c3);
        assertThat(tokens("demo", 7, "login", "key").read(RECORDED)).hasValue(0xa1b2c3);
        assertThat(tokens("demo", 7, "login").read(RECORDED)).isEmpty();
        assertThat(tokens("demo", 0, "key").read(RECORDED)).isEmpty();
        assertThat(tokens("other", 7, "key").read(RECORDED)).isEmpty();
    }

    @Test
    void a_response_is_valid_only_for_the_nonce_of_its_probe() {
        RadioTokens tokens = tokens("demo", 7, "key");
        byte[] nonce = HexFormat.of().parseHex("0001020304050607");
        String recorded = "01020304175662fb9c55"; // computed like RECORDED
        byte[] response = HexFormat.of().parseHex("00".repeat(20) + recorded);
        assertThat(tokens.readResponse(response, nonce)).hasValue(0xa1b2c3);
        assertThat(tokens.readResponse(response, new byte[8])).isEmpty();
        assertThat(tokens.read(HexFormat.of().parseHex(recorded))).isEmpty();
        assertThat(tokens("other", 7, "key").readResponse(response, nonce)).isEmpty();
    }

    @Test
    void only_a_credential_links_a_response_to_its_device() {
        String[] credentials = {"key", "member", "next"};
        RadioTokens tokens = tokens("demo", 7, credentials);
        byte[] nonce = tokens.newProbeNonce();
        List<byte[]> sent =
                Stream.generate(() -> tokens.respondTo(nonce)).limit(64).toList();
        for (String credential : credentials) {
            assertThat(tokens("demo", 7, credential).readResponse(sent.getFirst(), nonce))
                    .hasValue(RadioScheduler.prefixOf(SELF));
        }
        IntStream.range(0, 8 * RadioTokens.RESPONSE_BYTES)
                .forEach(bit -> assertThat(sent)
                        .extracting(response -> BitSet.valueOf(response).get(bit))
                        .contains(true, false));
    }

    @Test
    void every_bit_varies_and_is_authenticated() {
        RadioTokens tokens = tokens("demo", 7, "key");
        List<byte[]> sent = Stream.generate(tokens::next).limit(64).toList();
        sent.forEach(token -> assertThat(tokens.read(token)).hasValue(RadioScheduler.prefixOf(SELF)));
        IntStream.range(0, 8 * RECORDED.length).forEach(bit -> {
            assertThat(sent).extracting(token -> BitSet.valueOf(token).get(bit)).contains(true, false);
            byte[] damaged = RECORDED.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThat(tokens.read(damaged)).isEmpty();
        });
    }
}
