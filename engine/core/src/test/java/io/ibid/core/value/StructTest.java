package io.ibid.core.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StructTest {
    @Test
    void a_struct_behaves_like_an_immutable_sorted_map() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            SortedMap<String, Value> model = new TreeMap<>(ValueOrder.KEYS);
            Value.Struct.Builder builder = Value.Struct.builder(random.nextInt(4));
            Value.Struct copied = Value.Struct.EMPTY;
            List<Value.Struct> built = new ArrayList<>();
            List<Value.Struct> copies = new ArrayList<>();
            for (int step = 0; step < 40; step++) {
                String name = "f" + random.nextInt(1 + round % 30);
                assertThat(copied.get(name)).isEqualTo(model.getOrDefault(name, Value.MISSING));
                Value value = random.nextInt(5) == 0 ? Value.MISSING : Value.of(step);
                model.put(name, value);
                model.remove(name, Value.MISSING);
                builder.put(name, value);
                copied = copied.with(name, value);
                if (random.nextInt(4) == 0) {
                    assertThat(fieldsOf(copied)).isEqualTo(List.copyOf(model.entrySet()));
                    built.add(builder.build());
                    copies.add(copied);
                }
            }
            assertThat(built).isEqualTo(copies);
        }
    }

    private static List<Map.Entry<String, Value>> fieldsOf(Value.Struct struct) {
        return IntStream.range(0, struct.size())
                .mapToObj(i -> Map.entry(struct.name(i), struct.value(i)))
                .toList();
    }
}
