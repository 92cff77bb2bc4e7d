package io.ibid.core.value;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.FuzzTarget;
import java.util.List;
import java.util.stream.Stream;

/** Accepted input must mean the same as bytes, as a string, and after it is encoded again. */
class JsonJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        ValueGenerator generator = new ValueGenerator(53);
        return Stream.generate(generator::value)
                .limit(100)
                .map(value -> Json.write(value).getBytes(UTF_8))
                .toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        Value value;
        try {
            value = Json.parse(input);
        } catch (MalformedException rejected) {
            return false;
        }
        assertThat(Json.parse(Json.write(value))).isEqualTo(value);
        assertThat(Json.parse(new String(input, UTF_8))).isEqualTo(value);
        return true;
    }
}
