package io.ibid.runtime.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import net.jpountz.lz4.LZ4Factory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The reference is lz4-java, which the releases use. */
@Tag("slow")
class Lz4BlockTest {
    private static final LZ4Factory REFERENCE = LZ4Factory.safeInstance();

    private final Random random = new Random(1);

    /** Random bytes, and repetitions at every distance and of every length. */
    private byte[] sample(int lengthBits) {
        byte[] data = new byte[random.nextInt(1 << random.nextInt(lengthBits))];
        random.nextBytes(data);
        for (int at = 1; at < data.length; at += random.nextInt(1 << random.nextInt(10))) {
            int distance = 1 + random.nextInt(Math.min(at, 1 << random.nextInt(18)));
            for (int end = Math.min(data.length, at + random.nextInt(1 << random.nextInt(11))); at < end; at++) {
                data[at] = data[at - distance];
            }
        }
        return data;
    }

    private static byte[] compress(byte[] data) {
        byte[] out = new byte[data.length * 2 + 16];
        return Arrays.copyOf(out, Lz4Block.compress(data, 0, out, 0, out.length));
    }

    @Test
    void the_codec_is_on_a_par_with_the_reference() {
        long ourBytes = 0;
        long theirBytes = 0;
        for (int i = 0; i < 1_000; i++) {
            byte[] data = sample(19);
            byte[] ours = compress(data);
            byte[] theirs = REFERENCE.fastCompressor().compress(data);
            byte[] expanded = new byte[data.length];

            assertThat(REFERENCE.safeDecompressor().decompress(ours, data.length))
                    .isEqualTo(data);
            assertThat(Lz4Block.expand(theirs, 0, expanded, 0)).isEqualTo(data.length);
            assertThat(expanded).isEqualTo(data);
            ourBytes += ours.length;
            theirBytes += theirs.length;
        }
        assertThat(ourBytes).isLessThan(theirBytes * 103 / 100);
    }

    @Test
    void a_block_fits_exactly_or_fails() {
        for (int i = 0; i < 200; i++) {
            byte[] data = sample(12);
            int length = compress(data).length;

            assertThat(Lz4Block.compress(data, 0, new byte[length], 0, length)).isEqualTo(length);
            assertThat(Lz4Block.compress(data, 0, new byte[length - 1], 0, length - 1))
                    .isEqualTo(Lz4Block.FAILED);
        }
    }

    @Test
    void a_damaged_block_stays_within_its_output() {
        for (int i = 0; i < 20_000; i++) {
            byte[] data = sample(9);
            byte[] whole = compress(data);
            byte[] block = Arrays.copyOf(whole, random.nextBoolean() ? whole.length : 1 + random.nextInt(whole.length));
            block[random.nextInt(block.length)] = (byte) random.nextInt();

            assertThat(Lz4Block.expand(block, 0, new byte[data.length], 0)).isBetween(Lz4Block.FAILED, data.length);
        }
    }

    @Test
    void a_match_must_lie_within_the_expanded_data() {
        for (int distance = 0; distance <= 2; distance++) {
            byte[] block = {0x10, 'a', (byte) distance, 0, 0x10, 'b'};

            assertThat(Lz4Block.expand(block, 0, new byte[8], 2)).isEqualTo(distance == 1 ? 8 : Lz4Block.FAILED);
        }
    }
}
