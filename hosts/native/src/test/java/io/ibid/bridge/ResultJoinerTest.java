package io.ibid.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ResultJoinerTest {
    @ParameterizedTest
    @EnumSource
    void aPatchedResultHoldsAsMuchMemoryAsAFreshOne(Encoding encoding) {
        Value.Struct first = patch(0, "[0, 4]", 1, 10, 100, 1_000);
        Value.Struct second = patch(4, "[3, 2, 1, 1]", 50);
        Value.Struct fresh = patch(0, "[0, 3]", 1_000, 50, 10);

        assertThat(heldBytes(encoding, first, second))
                .isEqualTo(heldBytes(encoding, fresh))
                .isEqualTo(heldBytes(encoding, first, fresh))
                .isGreaterThan(1_060);
        assertThat(heldBytes(encoding, first, second, patch(3, "[]"))).isZero();
    }

    private static long heldBytes(Encoding encoding, Value.Struct... patches) {
        List<Long> held = new ArrayList<>();
        ResultJoiner joiner = new ResultJoiner(encoding, true, false, held::add);
        for (Value.Struct patch : patches) {
            assertThat(joiner.add(Status.EVENT, 1, patch)).isNotNull();
        }
        return held.getLast();
    }

    private static Value.Struct patch(int base, String runs, int... textLengths) {
        ByteWriter rows = new ByteWriter();
        for (int length : textLengths) {
            byte[] row = Cbor.encode(Value.Struct.EMPTY.with("text", Value.of("x".repeat(length))));
            rows.fixed32(row.length).bytes(row);
        }
        return Value.Struct.builder()
                .put("part", Value.of(0))
                .put("base", Value.of(base))
                .put("runs", Json.parse(runs))
                .put("rows", new Value.Binary(rows.toByteArray()))
                .build();
    }
}
