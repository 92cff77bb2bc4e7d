package io.ibid.core.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import java.util.zip.Checksum;
import org.junit.jupiter.api.Test;

class IntrinsicsTest {
    @Test
    void a_jdk_gets_the_fast_versions() {
        assertThat(Intrinsics.FASTEST).isInstanceOf(JdkIntrinsics.class);
    }

    @Test
    void the_plain_versions_agree_with_the_jdk() {
        for (int seed = 0; seed < 2_000; seed++) {
            assertThat(results(new Intrinsics(), seed)).isEqualTo(results(new JdkIntrinsics(), seed));
        }
    }

    private static List<Object> results(Intrinsics intrinsics, int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        byte[] a = new byte[24];
        random.nextBytes(a);
        byte[] b = Arrays.copyOf(a, random.nextInt(24, 26));
        intrinsics.putLong(b, random.nextInt(17), random.nextLong());
        intrinsics.putInt(b, random.nextInt(21), random.nextInt());
        int from = random.nextInt(8);
        int aTo = random.nextInt(from, 25);
        int bTo = random.nextInt(from, 25);
        Checksum crc = intrinsics.newCrc32c();
        crc.update(1);
        crc.reset();
        crc.update(b, from, bTo - from);
        return List.of(
                Arrays.toString(b),
                crc.getValue(),
                intrinsics.getInt(a, from),
                intrinsics.getLong(a, from),
                intrinsics.getLongLittleEndian(a, from),
                intrinsics.mismatch(a, from, aTo, b, from, bTo),
                intrinsics.compareUnsigned(a, from, aTo, b, from, bTo),
                intrinsics.compareUnsigned(a, b),
                intrinsics.compareUnsigned(null, b),
                intrinsics.multiplyHigh(random.nextLong(), random.nextLong()),
                intrinsics.toList(Stream.of(from, null)));
    }

    @Test
    void only_pairs_of_hexadecimal_digits_are_parsed() {
        assertThat(Hex.format(Hex.parse("007F80fF"), 1, 4)).isEqualTo("7f80ff");
        assertThat(Hex.format(171)).isEqualTo("00000000000000ab");
        assertThatThrownBy(() -> Hex.parse("abc")).hasMessageContaining("odd");
        assertThatThrownBy(() -> Hex.parse("ag")).hasMessageContaining("character 2");
    }
}
