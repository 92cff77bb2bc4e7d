package io.ibid.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.control.ControlRecord.Constant;
import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.control.ControlRecord.Drop;
import io.ibid.cluster.control.ControlRecord.Halt;
import io.ibid.cluster.control.ControlRecord.OperatorKey;
import io.ibid.cluster.control.ControlRecord.Replace;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ControlStateTest {
    private static final List<ControlRecord> HISTORY = List.of(
            create("shop", "shop-1"),
            create("SHOP", "shop-2"),
            create("stock", "stock-1"),
            new Drop("stock-1"),
            create("stock", "stock-2"),
            create("old", "old-1"),
            new Drop("old-1"),
            operatorKey(1, 10),
            operatorKey(1, 11),
            operatorKey(2, 12),
            new Constant("store", "a"),
            new Constant("store", "b"));

    @Test
    void the_first_of_two_conflicting_records_wins() {
        ControlState state = fold(ControlState.EMPTY);

        assertThat(state.topics()).containsExactly("shop-1", "stock-2");
        assertThat(state.database("Shop")).isEqualTo(HISTORY.getFirst());
        assertThat(state.droppedTopics()).containsExactlyInAnyOrder("stock-1", "old-1");
        assertThat(state.operatorKey()).isEqualTo(operatorKey(2, 12));
        assertThat(state.constants()).isEqualTo(Map.of("store", "a"));
    }

    @Test
    void drops_are_counted_by_id_with_those_of_a_single_server_that_has_joined() {
        ControlState state = fold(ControlState.EMPTY)
                .with(new Drop("stock-2"))
                .with(new Drop("shop-2"))
                .with(new Constant(ControlState.INHERITED_DROPS + "old", "2"))
                .with(new Constant(ControlState.INHERITED_DROPS + "old", "2"))
                .with(new Constant(ControlState.INHERITED_DROPS + "shop", "1"));

        assertThat(state.drops()).isEqualTo(Map.of("stock", 2, "old", 3));
    }

    @Test
    void records_that_are_appended_again_change_nothing() {
        ControlState state = fold(ControlState.EMPTY);

        HISTORY.forEach(record -> assertThat(state.with(record)).isEqualTo(state));
    }

    @Test
    void a_halt_lasts_until_the_first_recovery() {
        Halt halt = new Halt("shop-1", "a", 7, "lost");
        ControlState halted = fold(ControlState.EMPTY)
                .with(ControlRecord.decode(halt.encode()).orElseThrow())
                .with(halt);
        assertThat(halted.recoveries().halts("shop-1")).containsExactly(halt);
        assertThat(halted.isHalted("stock-2")).isFalse();

        ControlState recovered = halted.with(ControlRecord.decode(new Replace("shop-1", "shop-3").encode())
                        .orElseThrow())
                .with(new Replace("shop-1", "shop-4"))
                .with(halt);
        assertThat(recovered.topics()).containsExactly("shop-3", "stock-2");
        assertThat(recovered.recoveries().halts()).isEmpty();
        assertThat(recovered.isRetired("shop-1")).isTrue();
        assertThat(recovered
                        .with(new Replace("shop-3", "shop-5"))
                        .with(new Drop("shop-5"))
                        .droppedTopics())
                .contains("shop-1", "shop-3", "shop-5");
    }

    @Test
    void a_record_of_a_later_release_is_skipped() {
        assertThat(ControlRecord.decode(Cbor.encode(Json.parse("{\"type\": \"rename\"}"))))
                .isEmpty();
    }

    private static ControlState fold(ControlState state) {
        for (ControlRecord record : HISTORY) {
            state = state.with(ControlRecord.decode(record.encode()).orElseThrow());
        }
        return state;
    }

    private static Create create(String id, String topic) {
        return new Create(id, topic, Value.Struct.of(Map.of("key", new Value.Binary(new byte[] {1, 2}))));
    }

    private static OperatorKey operatorKey(long generation, int hash) {
        return new OperatorKey(generation, new Value.Binary(new byte[] {(byte) hash}));
    }
}
