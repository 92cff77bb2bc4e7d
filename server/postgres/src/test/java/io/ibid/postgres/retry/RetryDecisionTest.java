package io.ibid.postgres.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.table.CounterTable;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The column {@code n} is a counter. An empty cell is an absent document. */
class RetryDecisionTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # kind | before      | after       | present     | fact           | outcome        | wanted
            write  | n:100       | n:93        | n:50        |                | RETRIED        | n:43
            write  | n:100       | n:93        | n:93        |                | RETRIED        | n:86
            write  | n:100       | n:93        | n:93        | RESTORED       | ARRIVED        |
            write  | n:100       | n:93        | n:93        | RESYNCED       | RESYNCED       |
            write  | n:100       | n:93        | n:90        | INCLUDED       | INCLUDED       |
            write  | n:100       | n:93        |             | HAD_NO_ROW     | RETRIED        | n:93
            write  | n:100       | n:93        |             |                | DELETED        |
            write  | n:100       | n:93        | n:5         | ORPHANED       | ORPHANED       |
            write  | v:1,n:1     | v:2,n:1     | v:1,n:7     | RESYNCED       | RETRIED        | v:2,n:7
            write  | v:1,n:1     | v:2,n:2     | v:3,n:1     |                | CHANGED        |
            write  | v:1         | v:2         | v:null      |                | CHANGED        |
            write  | v:1         | v:2         | v:2         |                | ARRIVED        |
            write  | v:1         | v:2         | v:1         | RETRIED_BEFORE | REPEATED       |
            write  | v:1         | v:2         | v:1         | UNDONE         | UNDONE         |
            write  | x:1         | x:2         | x:1         |                | NO_COLUMN      |
            write  | v:{a:1,b:1} | v:{a:2,b:1} | v:{a:1,b:3} |                | RETRIED        | v:{a:2,b:3}
            write  | v:{a:1,b:1} | v:{a:2,b:1} | v:{a:3,b:1} |                | CHANGED        |
            write  | v:{a:1,b:1} | v:{a:2,b:1} | v:{b:1}     |                | CHANGED        |
            write  |             | v:1         |             |                | RETRIED        | v:1
            write  |             | v:1         | v:1         |                | EXISTS         |
            write  |             | v:1         |             | ORPHANED       | ORPHANED       |
            write  |             | v:1         |             | EVICTED        | EVICTED        |
            write  | v:1         |             | v:1         |                | RETRIED        |
            write  | v:1         |             | v:2         |                | CHANGED        |
            write  | v:1         |             |             |                | ARRIVED        |
            husk   |             | n:-7        | n:93        | RESTORED       | ARRIVED        |
            husk   |             | n:-7        | n:100       |                | RETRIED        | n:93
            husk   |             | n:-7        |             | HAD_NO_ROW     | GONE           |
            husk   |             | n:-7        | n:5         | KEY_REUSED     | EXISTS         |
            husk   |             | v:2         | v:1         |                | CHANGED        |
            again  |             | n:-7        | n:97        |                | UNKNOWN_AMOUNT |
            loss   | v:3         | v:2         | v:3         |                | CHANGED        |
            values |             | v:1         | v:2         |                | CHANGED        |
            values |             | v:1         | v:null      |                | CHANGED        |
            values |             | n:9         | n:5         |                | UNKNOWN_AMOUNT |
            values |             | v:1         |             |                | RETRIED        | v:1
            values |             | v:1         |             | MAY_BE_STALE   | DELETED        |
            """)
    void a_retry_applies_only_what_its_write_had_changed(
            String kind,
            String before,
            String after,
            String present,
            RetryDecision.Fact fact,
            RetryOutcome outcome,
            String wanted) {
        // The share of a device that increments "again" includes what PostgreSQL had before the deletion.
        boolean isHusk = kind.equals("husk") || kind.equals("again");
        FieldWrite share = new FieldWrite(
                Path.of("n"),
                new Dot(9, Actor.ZERO),
                new FieldWrite.CounterShare(0, kind.equals("again") ? 5 : 0, 0, -7));
        ConnectorEvent event = new ConnectorEvent(
                kind.equals("values") ? 0 : 1,
                key(1),
                fields(before),
                fields(after),
                isHusk,
                kind.equals("loss") ? ConnectorEvent.Origin.LOSS : ConnectorEvent.Origin.MERGE,
                isHusk ? List.of(share) : List.of());

        assertThat(RetryDecision.of(
                        new RowChange(CounterTable.TABLE, event),
                        Value.Struct.EMPTY,
                        fields(present),
                        fact == null ? Set.of() : Set.of(fact)))
                .isEqualTo(new RetryDecision(outcome, fields(wanted)));
    }

    @Test
    void retries_run_by_time_after_the_writes_that_they_depend_on() {
        List<RetryOrder.Write> writes = List.of(
                new RetryOrder.Write(id(1), key(1), 40, List.of()),
                new RetryOrder.Write(id(2), key(1), 5, List.of()),
                new RetryOrder.Write(id(3), key(3), 10, List.of(id(4))),
                new RetryOrder.Write(id(4), key(4), 30, List.of(id(3))),
                new RetryOrder.Write(id(5), key(5), 20, List.of(id(9))));

        assertThat(RetryOrder.of(writes)).containsExactly(id(4), id(3), id(5), id(1), id(2));
    }

    private static DocumentKey key(int id) {
        return new DocumentKey("t", DocumentId.of(Value.of(id)));
    }

    private static DocumentId id(int sequence) {
        return RejectionListing.idOf(key(0), sequence);
    }

    private static Value.@Nullable Struct fields(@Nullable String text) {
        return text == null ? null : (Value.Struct) Json.parse("{" + text.replaceAll("(\\w):", "\"$1\":") + "}");
    }
}
