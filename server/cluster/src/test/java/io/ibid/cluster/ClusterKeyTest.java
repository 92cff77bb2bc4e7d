package io.ibid.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ClusterKeyTest {
    private static final String TEXT = "0123456789abcdef0123456789abcdef";
    private static final byte[] MESSAGE = "a secret of the database".getBytes(UTF_8);

    private final ClusterKey key = ClusterKey.of(TEXT.getBytes(UTF_8));

    @Test
    void needs_32_bytes() {
        assertThat(ClusterKey.of(new byte[32]).clusterId()).hasSize(16);
        assertThatThrownBy(() -> ClusterKey.of(new byte[31])).hasMessageContaining("has 31 bytes, and needs 32");
    }

    /** Both values were computed with Node's crypto module. Topics and checkpoints of a release depend on them. */
    @Test
    void the_id_and_the_sealed_form_never_change() {
        assertThat(key.clusterId()).isEqualTo("6e9f5e86d6e894c8");
        assertThat(key.open(
                        "topic",
                        HexFormat.of()
                                .parseHex("0107070707070707070707070707070707752d1a7a489002ea9f3dd0e1"
                                        + "a397216c890a84e4fb2bd85a3221ae1e675157b05bb3d943b6b5c01f")))
                .hasValue(MESSAGE);
    }

    @Test
    void line_breaks_after_a_text_do_not_count_but_every_byte_of_a_binary_key_does() {
        assertThat(ClusterKey.of((TEXT + "\r\n").getBytes(UTF_8)).clusterId()).isEqualTo(key.clusterId());
        byte[] binary = new byte[33];
        binary[32] = '\n';
        assertThat(ClusterKey.of(binary).clusterId())
                .isNotEqualTo(ClusterKey.of(new byte[32]).clusterId());
    }

    @Test
    void a_message_opens_only_as_it_was_sealed() {
        byte[] sealed = key.seal("topic", MESSAGE);

        assertThat(sealed).hasSize(MESSAGE.length + ClusterKey.SEAL_OVERHEAD).isNotEqualTo(key.seal("topic", MESSAGE));
        assertThat(key.open("topic", sealed)).hasValue(MESSAGE);
        assertThat(key.open("another topic", sealed)).isEmpty();
        assertThat(ClusterKey.random().open("topic", sealed)).isEmpty();
        for (int i = 0; i < sealed.length; i++) {
            byte[] damaged = sealed.clone();
            damaged[i] ^= 1;
            assertThat(key.open("topic", damaged)).isEmpty();
            assertThat(key.open("topic", Arrays.copyOf(sealed, i))).isEmpty();
        }
    }

    @Test
    void each_purpose_has_a_secret_of_its_own() {
        assertThat(key.derive("a")).hasSize(32).isEqualTo(key.derive("a")).isNotEqualTo(key.derive("b"));
    }
}
