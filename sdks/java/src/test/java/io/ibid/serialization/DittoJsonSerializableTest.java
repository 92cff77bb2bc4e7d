package io.ibid.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DittoJsonSerializableTest {
    @Test
    void lists_and_maps_may_contain_json_values() {
        List<Object> seats = List.of(DittoJsonSerializable.of(7), DittoJsonSerializable.nullValue());
        Map<String, Object> crew = Map.of("name", DittoJsonSerializable.of("Ann"), "seats", seats);

        assertThat(DittoJsonSerializable.of(crew).toJsonString()).isEqualTo("{\"name\":\"Ann\",\"seats\":[7,null]}");
    }

    @Test
    void a_list_that_contains_itself_is_rejected() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> DittoJsonSerializable.of(cycle))
                .withMessageContaining("nesting");
    }
}
