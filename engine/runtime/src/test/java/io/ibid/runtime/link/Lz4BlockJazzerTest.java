package io.ibid.runtime.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import net.jpountz.lz4.LZ4Factory;

/**
 * The input is expanded as a remote peer's block. It is also compressed, and then both we and lz4-java must restore it.
 */
class Lz4BlockJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        return List.of(
                compress(new byte[1_000]),
                compress("{'_id': 'c1', 'color': 'blue'}".repeat(20).getBytes(StandardCharsets.UTF_8)));
    }

    private static byte[] compress(byte[] data) {
        byte[] block = new byte[2 * data.length + 32];
        return Arrays.copyOf(block, Lz4Block.compress(data, 0, block, 0, block.length));
    }

    @Override
    public boolean accepts(byte[] input) {
        byte[] block = compress(input);
        byte[] restored = new byte[input.length];
        assertThat(Lz4Block.expand(block, 0, restored, 0)).isEqualTo(input.length);
        assertThat(restored)
                .isEqualTo(input)
                .isEqualTo(LZ4Factory.safeInstance().safeDecompressor().decompress(block, input.length));

        byte[] clean = new byte[4_096];
        byte[] dirty = new byte[clean.length];
        Arrays.fill(dirty, (byte) -1);
        int end = Lz4Block.expand(input, 0, clean, 2);
        assertThat(Lz4Block.expand(input, 0, dirty, 2)).isEqualTo(end);
        if (end == Lz4Block.FAILED) {
            return false;
        }
        assertThat(Arrays.mismatch(clean, 2, end, dirty, 2, end))
                .as("no earlier content of the buffer shows")
                .isNegative();
        return true;
    }
}
