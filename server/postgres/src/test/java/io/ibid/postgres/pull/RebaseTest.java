package io.ibid.postgres.pull;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.postgres.change.Patch;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebaseTest {
    private static final Map<String, Patch> WRITES = Map.of(
            "none", Patch.Members.NONE,
            "sell", new Patch.Members(true, Map.of("shelf", new Patch.Add(-1)), Value.MISSING),
            "insert", new Patch.Members(true, Map.of("shelf", new Patch.Assign(Value.of(5))), shelf(5)),
            "delete", new Patch.Assign(Value.MISSING));

    @ParameterizedTest
    @CsvSource(textBlock = """
            # row, unconfirmed writes, document, reason
            8, none,               8, EQUALS_ROW
            8, sell sell,          6, UNCONFIRMED_UPDATE
            8, sell delete,         , UNCONFIRMED_DELETION
            8, delete insert sell, 4, UNCONFIRMED_UPDATE
            5, insert,             5, EQUALS_ROW
             , sell,                , EQUALS_ROW
             , insert sell,        4, UNCONFIRMED_INSERT
             , insert delete,       , EQUALS_ROW
            """)
    void a_document_is_its_row_with_the_unconfirmed_writes_on_top(
            Integer row, String writes, Integer document, Rebase.Reason reason) {
        List<Patch> patches = Stream.of(writes.split(" ")).map(WRITES::get).toList();
        Rebase expected = new Rebase(shelf(document), reason);
        assertThat(Rebase.of(shelf(row), patches)).isEqualTo(expected);
        assertThat(Rebase.of(shelf(row), List.of(patches.stream().reduce(Patch.Members.NONE, Patch::then))))
                .isEqualTo(expected);
    }

    private static Value.Struct shelf(Integer count) {
        return count == null ? null : Value.Struct.EMPTY.with("shelf", Value.of(count));
    }
}
