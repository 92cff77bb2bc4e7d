package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.DocumentAccess;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A forgotten alias fails a mutation and makes a query warn, while correct statements without aliases keep working. */
class ForgottenAliasTest {
    private final Dql dql = new Dql().with("rooms", """
                    [{"_id":"empty"},
                     {"_id":"hall","name":"Hall","members":["ann"],"owner":"ann","contact":"A@X","val":1}]""").with("users", """
                    [{"_id":"ann","name":"Ann","mail":"a@x","room":"hall","rooms":["hall"],"factor":2,"least":1},
                     {"_id":"bob","active":true,"admin":true,"address":{"name":"Home"}}]""");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "users u WHERE u._id IN members",
                "users WHERE _id IN members",
                "users u WHERE array_contains(members, u._id)",
                "users u WHERE u.mail = lower(contact)",
                "users u WHERE u._id = owner OR u.mail = contact",
                "users u WHERE u.factor > val",
                "users u WHERE u.room = r._id AND val = 1",
                "users u WHERE u._id = 'nobody' AND val = 1",
                "users u WHERE ANY m IN members SATISFIES m = u._id END",
                "users u WHERE EXISTS (SELECT 1 FROM users v WHERE v._id IN members)",
                "users u WHERE u._id = (SELECT owner)",
                "users u LEFT JOIN nothing n ON n._id = u.room WHERE val = 1",
                "users u GROUP BY u.room HAVING MAX(val) > 0",
                "users u WHERE u.room = _id",
                "users WHERE room = _id",
                "users u WHERE _id IN u.rooms",
                "users u WHERE u.room = r._id AND u.name = name",
                "users u WHERE u._id = ownr",
                "users u WHERE u.factor > other.val",
                "users u WHERE users.active",
                "users WHERE u.room = r._id",
                "users u WHERE u._id = rooms.owner",
                "nothing n WHERE n._id = owner"
            })
    void a_forgotten_alias_changes_nothing(String rows) {
        dql.run("CREATE INDEX by_mail ON users (mail)");
        String before = dql.run("SELECT * FROM rooms");
        String test = "NOT EXISTS (SELECT 1 FROM " + rows + ")";
        for (String mutation : List.of(
                "DELETE FROM rooms r WHERE ",
                "PROFILE EVICT FROM rooms r WHERE _id = 'hall' AND ",
                "UPDATE rooms r SET unused = ",
                "DELETE FROM rooms r WHERE true RETURNING ",
                "INSERT INTO copies SELECT * FROM rooms r WHERE ")) {
            assertThat(dql.error(mutation + test)).startsWith("query/invalid").contains("field");
        }
        assertThat(dql.run("SELECT * FROM rooms")).isEqualTo(before);
        assertThat(dql.warnings("SELECT * FROM rooms r WHERE " + test, "{}")).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rooms r WHERE rooms.owner IS MISSING",
                "rooms WHERE r.owner IS MISSING",
                "rooms WHERE owner NOT IN (SELECT owner FROM users)",
                "rooms WHERE (SELECT COUNT(*) FROM users WHERE room = _id) = 0",
                "rooms WHERE NOT EXISTS (SELECT 1 FROM rooms WHERE rooms._id = rooms.owner)"
            })
    void neighbouring_mistakes_are_found(String rows) {
        assertThat(dql.error("DELETE FROM " + rows)).startsWith("query/invalid").contains("field");
        assertThat(dql.warnings("SELECT * FROM " + rows, "{}")).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EXISTS (SELECT 1 FROM users u WHERE u.active AND admin)                      | 2
            EXISTS (SELECT 1 FROM users u WHERE u.factor > least)                        | 2
            EXISTS (SELECT 1 FROM users WHERE _id = r.owner AND name IS NOT MISSING)     | 1
            EXISTS (SELECT 1 FROM users WHERE _id IN r.members AND deleted IS MISSING)   | 1
            EXISTS (SELECT 1 FROM users WHERE address.name IS NOT MISSING)               | 2
            NOT EXISTS (SELECT 1 FROM COLLECTION none (a REGISTER) WHERE owner = r.owner) | 2
            owner NOT IN (SELECT owner FROM COLLECTION none (a REGISTER))                | 2
            _id IN (SELECT _id FROM rooms WHERE owner > name)                            | 1
            val = (SELECT COUNT(*) FROM rooms WHERE owner > name)                        | 1
            EXISTS (SELECT 1 FROM users u WHERE u.val IS MISSING)                        | 2
            EXISTS (SELECT 1 FROM COLLECTION users (val REGISTER) WHERE val IS MISSING)  | 2
            building.name IS MISSING                                                     | 2
            """)
    void a_correct_statement_needs_no_aliases(String condition, int deleted) {
        assertThat(dql.warnings("SELECT * FROM rooms r WHERE " + condition, "{}"))
                .isEmpty();
        assertThat(dql.run("DELETE FROM rooms r WHERE " + condition).lines()).hasSize(deleted);
    }

    @Test
    void a_statement_by_id_does_not_scan_its_collection() {
        dql.store.takeCalls();
        dql.run("DELETE FROM rooms r WHERE _id = 'hall' AND EXISTS (SELECT 1 FROM users WHERE _id = r.owner AND gone)");
        assertThat(dql.store.takeCalls()).doesNotContain("scan rooms");
    }

    @Test
    void an_unreadable_document_decides_nothing() {
        dql.with("users", "[{\"_id\":\"eve\",\"val\":1}]");
        Statement statement =
                Statement.prepare("SELECT (SELECT MAX(val) FROM users) FROM rooms", StatementOptions.FLEXIBLE);
        for (int seed = 0; seed < 50; seed++) {
            DocumentAccess access = new RestrictedOracleTest.SomeIds(seed);
            Predicate<String> seesUser = id -> access.mayRead("users", DocumentId.of(Value.of(id)));
            boolean warns = access.mayRead("rooms", DocumentId.of(Value.of("hall")))
                    && !seesUser.test("eve")
                    && (seesUser.test("ann") || seesUser.test("bob"));
            try (Result result = statement
                    .restrictedTo(access)
                    .execute((Source) dql.store, Value.Struct.EMPTY, Limits.of(0, 1 << 20))) {
                assertThat(result.warnings()).hasSize(warns ? 1 : 0);
            }
        }
    }
}
