package io.ibid.core.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.memory.MemoryUse;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ParseBudgetTest {
    private static final int MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(strings = {"0", "0.5", "null", "\"\"", "\"\\n\"", "[]", "{}", "[[[[0]]]]"})
    void both_formats_enforce_the_budget_to_the_byte(String element) {
        String json = "[" + (element + ",").repeat(999) + element + "]";
        Value value = Json.parse(json);
        byte[] cbor = Cbor.encode(value);
        List<Function<ParseBudget, Value>> parsers = List.of(
                budget -> Json.parse(json, budget),
                budget -> Cbor.decode(cbor, budget),
                budget -> Cbor.decodeAny(cbor, budget));
        for (Function<ParseBudget, Value> parser : parsers) {
            ParseBudget measured = ParseBudget.unlimited();
            var unused = parser.apply(measured);
            long bytes = measured.usedBytes();

            assertThat(bytes)
                    .isBetween(1000L * ParseBudget.ELEMENT_BYTES, (long) ParseBudget.JSON_GROWTH_MAX * json.length());
            assertThat(parser.apply(ParseBudget.upTo("the test", bytes))).isEqualTo(value);
            assertThatThrownBy(() -> parser.apply(ParseBudget.upTo("the test", bytes - 1)))
                    .isInstanceOf(ParseLimitException.class)
                    .hasMessageMatching("the values in the test need more memory than the limit of \\d+ KiB");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"9f,f6", "9f,5fff", "9f,7fff", "bf,60f6", "bf,7ffff6"})
    void indefinite_lengths_are_charged(String headAndItem) {
        String[] parts = headAndItem.split(",", -1);
        byte[] cbor = HexFormat.of().parseHex(parts[0] + parts[1].repeat(1000) + "ff");
        assertThatThrownBy(() -> Cbor.decodeAny(cbor, ParseBudget.upTo("the test", 10_000)))
                .isInstanceOf(ParseLimitException.class);
    }

    @Test
    void the_budgets_of_all_databases_share_one_limit() {
        MemoryBudget process = new MemoryBudget(512 * MIB);
        MemoryAccount account = process.openAccounts().of(MemoryUse.SYNC_MESSAGES);
        ParseBudget first = ParseBudget.ofShare("one", account, 0);
        ParseBudget second =
                ParseBudget.ofShare("another", process.openAccounts().of(MemoryUse.SYNC_MESSAGES), 0);
        process.newStoreAccount().reserve(400 * MIB);

        first.charge(128 * MIB);
        second.charge(ParseBudget.UNPOOLED_BYTES);
        assertThatThrownBy(() -> first.charge(1))
                .isInstanceOfSatisfying(
                        ParseLimitException.class,
                        e -> assertThat(e.isTemporary()).isFalse());
        assertThatThrownBy(() -> second.charge(MIB))
                .isInstanceOfSatisfying(
                        ParseLimitException.class,
                        e -> assertThat(e.isTemporary()).isTrue());

        first.close();
        second.charge(MIB);
        assertThat(account.usedBytes()).isZero();
    }
}
