package io.ibid.core.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.FuzzTarget;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Input that is accepted as canonical must be encoded to the same bytes, and the lenient decoder must agree. */
class CborJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        ValueGenerator generator = new ValueGenerator(12);
        return Stream.generate(generator::value).limit(100).map(Cbor::encode).toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        Value canonical = decodeOrNull(Cbor::decode, input);
        Value lenient = decodeOrNull(Cbor::decodeAny, input);
        if (canonical != null) {
            assertThat(Cbor.encode(canonical)).isEqualTo(input);
            assertThat(lenient).isEqualTo(canonical);
        } else if (lenient != null) {
            assertThat(Cbor.decode(Cbor.encode(lenient))).isEqualTo(lenient);
        }
        return lenient != null;
    }

    private static Value decodeOrNull(Function<byte[], Value> decoder, byte[] input) {
        try {
            return decoder.apply(input);
        } catch (MalformedException rejected) {
            return null;
        }
    }
}
