package io.ibid.core.membership;

import static io.ibid.core.membership.WatchedStore.template;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.PredicateIndex;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules with sets as parameters decide as the filled text does. */
@Tag("slow")
final class FullRightsTest {
    private static final List<Value> IDS = ((Value.Array) Json.parse("""
            [1, 2, -1, "x", "X", "xy", true, [1, 2], {"k": 1}, {"k": "x", "j": 2}, {"j": 1}, {"k": [1, "x"]}]""")).elements();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "_id IN {{a}}",
                "_id.k in{{ a }}AND _id.j IN {{b}}",
                "NOT (_id NOT IN {{a}})",
                "NOT NOT (_id.k IN {{a}})",
                "NOT (_id.k NOT IN {{a}} OR _id.j = 1)",
                "'x' IN {{a}}",
                "1.0 IN {{a}} AND _id IN {{b}}",
                "null IN {{a}}",
                "_id * 1.0 IN {{a}}",
                "lower(_id) IN {{a}}",
                "[_id, 2] IN {{a}}",
                "{'k': _id} IN {{a}}",
                "_id[0] IN {{a}}",
                "ANY l IN {{a}} SATISFIES _id IN l END",
                "ANY p IN {{a}} SATISFIES starts_with(_id, p) END",
                "ANY p IN {{a}} SATISFIES true END",
                "ANY p IN {{a}} SATISFIES p IN {{b}} AND p != _id END",
                "EVERY p IN _id.k SATISFIES p IN {{a}} END",
                "{{shop}} IN {{a}} OR _id IN {{shop}}",
                "_id == {{shop}}",
                "_id == \"x\" OR _id IN {{a}} -- :b",
                "true OR _id IN {{a}}",
                "_id IN {{a}} OR _id.k IN {{b}}"
            })
    void each_form_agrees(String rule) {
        compare(rule, "a", Value.MISSING);
        compare(rule, "a", Value.of(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"select", "END", "in", "null", "true", "_id", "_", "B", "clock0", "wanted0"})
    void each_name_agrees(String name) {
        compare("_id IN {{" + name + "}}", name, Value.MISSING);
    }

    private static void compare(String rule, String name, Value qlVersion) {
        String source = Json.write(
                WatchedStore.source(rule, "SELECT x FROM m", "SELECT y FROM m").with("qlVersion", qlVersion));
        PermissionsTemplate template = PermissionsTemplate.parse(
                        (Value.Struct) Json.parse(source.replace("\"a\"", '"' + name + '"')))
                .withClaims(Value.Struct.EMPTY.with("shop", Value.of("x")));
        Random random = new Random(1);
        Supplier<MerkleSet> some = () -> MerkleSet.of(
                IDS.subList(0, 10).stream().filter(id -> random.nextInt(3) == 0).toList());
        for (int round = 0; round < 8; round++) {
            SetMembers members = round == 0
                    ? SetMembers.EMPTY
                    : SetMembers.EMPTY.with(name, some.get()).with("b", some.get());
            Permissions full = template.withSetParameters().withMembers(members);
            Permissions filled = template.filledWith(members);
            for (Value value : IDS) {
                DocumentId id = DocumentId.of(value);
                assertThat(full.mayRead("jobs", id))
                        .as("%s under %s", id, filled)
                        .isEqualTo(filled.mayRead("jobs", id));
                if (full.mayRead("jobs", id)) {
                    assertFound(full.read().criteria("jobs", new PredicateIndex<>()), value);
                    if (!template.withEmptySets().mayRead("jobs", id)) {
                        full.read()
                                .dependingOn(members, "jobs")
                                .getFirst()
                                .decidedBy(members::of)
                                .idCriteria()
                                .forEach(criteria -> assertFound(criteria, value));
                    }
                }
            }
        }
    }

    private static void assertFound(@Nullable List<Criterion> criteria, Value id) {
        PredicateIndex<String> index = new PredicateIndex<>();
        index.add("rule", criteria);
        assertThat(index.find(null, StructRow.of(Value.Struct.EMPTY.with("_id", id), Typing.FLEXIBLE), rule -> {}))
                .isPositive();
    }
}
