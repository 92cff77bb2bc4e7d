package io.ibid.postgres.pull;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.session.HistoryCheck;
import io.ibid.postgres.session.PushLedger;
import io.ibid.postgres.store.CopyPlan;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One actor makes all writes. {@code a@5} assigns at time 5, and {@code n@5:2:-1:-3} moves a share from -1 at time 2 to -3. */
class ResyncDecisionsTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            KEEP_POSTGRES, INTACT,     NONE,      CONTINUOUS,                  true,  RESUME
            KEEP_POSTGRES, INTACT,     NONE,      SLOT_GONE,                   true,  RESTART
            KEEP_POSTGRES, INTACT,     NONE,      POSTGRES_LACKS_TRANSACTIONS, true,  RESTART
            KEEP_POSTGRES, INTACT,     NONE,      POSTGRES_LACKS_PUSHES,       true,  LIST_LOST_PUSHES
            KEEP_POSTGRES, INTACT,     NONE,      IBID_LACKS_PUSHES,           true,  INHERIT_EVENTS
            KEEP_POSTGRES, INTACT,     NONE,      IBID_LACKS_TRANSACTIONS,     false, DROP_EVENTS
            KEEP_POSTGRES, INTACT,     NONE,      NO_POSITION,                 false, INHERIT_AND_LIST
            KEEP_POSTGRES, RESTORED,   NONE,      CONTINUOUS,                  true,  INHERIT_EVENTS
            KEEP_POSTGRES, RESTORED,   NONE,      POSTGRES_LACKS_PUSHES,       true,  INHERIT_AND_LIST
            KEEP_POSTGRES, RESTORED,   NONE,      OTHER_GENERATION,            false, DROP_EVENTS
            KEEP_IBID,     INCOMPLETE, BY_LEDGER, OTHER_GENERATION,            true,  RESTART
            FIRST,         INCOMPLETE, UNKNOWN,   POSTGRES_LACKS_TRANSACTIONS, true,  RESTART
            FIRST,         INCOMPLETE, UNKNOWN,   IBID_LACKS_PUSHES,           true,  HALT
            FIRST,         INTACT,     NONE,      POSTGRES_LACKS_PUSHES,       true,  HALT
            """)
    void a_copy_follows_the_history(
            CopyPlan.Kind kind,
            CopyPlan.FeedState feed,
            CopyPlan.Undelivered undelivered,
            HistoryCheck.Continuity history,
            boolean hasLedger,
            CopyRevision expected) {
        CopyPlan plan = new CopyPlan(kind, List.of(), 0, Value.Struct.EMPTY, feed, undelivered, null);

        assertThat(CopyRevision.decide(plan, history, hasLedger)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # case,            surviving,  notes,      pending,     ledger's time, total, expired before, lost
            pushed,            a@5,        ,           ,            5, 0,  0,
            unpushed,          a@5,        ,           ,            4, 0,  0, a@5
            pending,           a@5,        ,           b@5,         ,  0,  0,
            after a wait,      a@5,        ,           b@3,         ,  0,  0, a@5
            expired,           a@5,        ,           ,            ,  0,  1,
            rewritten,         ,           a@5,        ,            4, 0,  1, a@5
            pushed share,      n@5:0:0:-9, ,           ,            5, -9, 0,
            newer ledger,      n@5:0:0:-9, ,           ,            7, -3, 0,
            partly pushed,     n@5:0:0:-9, ,           ,            2, -1, 0, n@5:2:-1:-9
            before a pending,  n@5:0:0:-9, ,           n@5:4:-7:-9, 2, -1, 0, n@4:2:-1:-7
            after a waiting,   n@5:0:0:-9, ,           n@3:2:-1:-3, 2, -1, 0, n@5:2:-3:-9
            brought back,      n@5:0:0:-9, ,           n@5:0:0:-9,  2, -1, 0,
            partly rejected,   n@5:0:0:-9, n@3:0:0:-5, ,            2, -1, 0, n@5:2:-6:-9
            rejected long ago, n@5:0:0:-9, n@1:0:0:-5, ,            2, -1, 0, n@5:2:-1:-9
            """)
    void a_write_is_lost_unless_it_is_pushed_pending_or_listed(
            String name,
            String surviving,
            String notes,
            String pending,
            Long hlc,
            long total,
            long expiredBeforeMs,
            String lost) {
        Map<FieldWrite, PushLedger.Entry> ledger = hlc == null
                ? Map.of()
                : Map.of(writes(surviving == null ? notes : surviving).getFirst(), new PushLedger.Entry(hlc, 0, total));

        assertThat(LostWrites.find(writes(surviving), writes(notes), writes(pending), ledger, expiredBeforeMs))
                .as(name)
                .isEqualTo(writes(lost));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # table  | row           | document      | undelivered    | reason           | the retry's result
            plain    | {a:2,n:5}     | {a:1,n:9}     |                | NO_LOSS          |
            plain    |               | {a:1}         |                | NO_LOSS          |
            plain    | {a:1}         |               |                | NO_LOSS          |
            plain    | {a:1}         | {a:1,z:1}     | a@5 z@5        | NO_LOSS          |
            plain    | {a:2,n:5}     | {a:1,n:9}     | a@5            | LOST_UPDATE      | {a:1,n:5}
            plain    | {a:2}         | {a:2,old:1}   | old@5          | LOST_UPDATE      | {a:1}
            plain    | {a:2,n:9}     | {a:1,n:9}     | n@5:0:0:-3     | LOST_UPDATE      | {a:2,n:6}
            plain    | {n:5}         | {n:9}         | n@5:0:0:-1 n@4 | LOST_UPDATE      | {n:9}
            plain    | {a:{x:1,y:2}} | {a:{x:3,y:1}} | a@5 a.x@5      | LOST_UPDATE      | {a:{x:3,y:2}}
            plain    | {a:{x:1}}     | {}            | a.x@5          | LOST_UPDATE      | {}
            plain    | {n:9}         | {n:9}         | @5 n@5:0:0:9   | NO_LOSS          |
            plain    |               | {a:1,made:2}  | @5 a@5         | LOST_INSERT      | {a:1}
            plain    | {a:1}         |               | @5             | LOST_DELETION    |
            plain    |               | {a:1}         | a@5            | LOST_WITHOUT_ROW | {a:1}
            serial   | {a:2}         | {a:1}         | @5 a@5         | LOST_INSERT      | {a:1}
            added    | {n:9}         | {n:9}         | n@5:0:0:-3     | NO_LOSS          |
            added    | {a:2,n:5}     | {a:1,n:9}     | a@5            | UNVERIFIED       | {a:1,n:5}
            """)
    void keeping_postgres_lists_only_undelivered_writes(
            String table, String row, String document, String undelivered, RowConflict.Reason reason, String after) {
        RowConflict.Outcome outcome =
                conflict(table, row, document, undelivered).keepingPostgres(struct(document));

        assertThat(outcome.reason()).isEqualTo(reason);
        assertThat(outcome.after()).isEqualTo(struct(after));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # table  | row   | document | undelivered | earlier | the retry's result
            plain    | {a:2} | {a:1}    |             |         | {a:2}
            plain    | {a:2} | {a:1}    | a@5         | {a:2}   |
            plain    | {a:2} | {a:1}    | a@5         | {a:3}   | {a:2}
            plain    | {a:2} | {a:1}    | a@5         |         |
            added    | {a:2} | {a:1}    | a@5         |         | {a:2}
            plain    | {n:9} | {n:6}    | n@5:0:0:-3  |         |
            plain    | {n:8} | {n:6}    | n@5:0:0:-3  |         | {n:5}
            plain    | {a:2} |          | @5          | {a:2}   |
            plain    | {a:2} |          | @5          | {a:1}   | {a:2}
            plain    | {a:2} |          |             |         | {a:2}
            """)
    void keeping_ibid_lists_only_what_postgres_has_changed(
            String table, String row, String document, String undelivered, String earlier, String after) {
        RowConflict.Outcome outcome =
                conflict(table, row, document, undelivered).keepingIbid(() -> Stream.ofNullable(struct(earlier)));

        assertThat(outcome.reason())
                .isEqualTo(after == null ? RowConflict.Reason.NO_LOSS : RowConflict.Reason.OVERWRITTEN_ROW);
        assertThat(outcome.after()).isEqualTo(struct(after));
    }

    private static RowConflict conflict(String table, String row, String document, String undelivered) {
        RowConflict.Layout layout = new RowConflict.Layout(
                Map.of("a", "a", "old", "a", "n", "n"), Set.of("n"), Set.of("made"), table.equals("serial"));
        return new RowConflict(layout, struct(row), struct(document), writes(undelivered), !table.equals("added"));
    }

    private static Value.Struct struct(String text) {
        return text == null ? null : (Value.Struct) Json.parse(text.replaceAll("[a-z]+", "\"$0\""));
    }

    private static List<FieldWrite> writes(String text) {
        return text == null
                ? List.of()
                : Stream.of(text.split(" ")).map(ResyncDecisionsTest::write).toList();
    }

    private static FieldWrite write(String text) {
        String[] parts = text.split("[@:]", -1);
        long[] numbers = Stream.of(parts).skip(1).mapToLong(Long::parseLong).toArray();
        return new FieldWrite(
                parts[0].isEmpty() ? Path.ROOT : Path.of(parts[0].split("[.]", -1)),
                new Dot(numbers[0], new Actor(1, 1)),
                numbers.length == 1 ? null : new FieldWrite.CounterShare(0, numbers[1], numbers[2], numbers[3]));
    }
}
