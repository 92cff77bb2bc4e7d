package io.ibid.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.LogLines;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the query builder as an SDK does: it has an operation translated, and passes the statement on. */
class QueryBuilderCallsTest {
    private static final String BY_MILES = "'sort': [{'path': 'miles', 'isDescending': true}]";

    private final Library library = new Library(new Limits(4 << 20, 1 << 20, 2 << 20, 1));
    private final JsonClient till = new JsonClient(library);

    @TempDir
    private Path folder;

    @BeforeEach
    void open() {
        till.call("database.open", JsonClient.options(folder)).reply();
        upsert("{'_id': 'a', 'miles': 1}");
        upsert("{'_id': 'b', 'miles': 2}");
        upsert("{'_id': 'c', 'miles': 3}");
    }

    @AfterEach
    void close() {
        till.close();
        library.databases().awaitClosed(folder);
    }

    /** Returns the fields of a statement's call, without the closing brace. */
    private String statement(String translation, String fields, String arguments) {
        JsonClient.Answer answer = till.call(
                translation,
                "{'collection': 'cars', 'args': " + arguments + (fields.isEmpty() ? "" : ", " + fields) + "}");
        answer.reply();
        // The client would take the statement's backticks for single quotes.
        String query = new String(answer.body(), StandardCharsets.UTF_8).replace("`", "\\u0060");
        return "{'query': " + query + ", 'args': " + arguments + ", 'isFlexible': true";
    }

    private void upsert(String car) {
        till.call("store.execute", statement("builder.upsert", "", "{'value': " + car + "}") + "}")
                .reply();
    }

    private JsonClient.Answer run(String fields) {
        return till.call("store.execute", statement("builder.find", fields, "{'most': 2}") + "}");
    }

    private Value nextDiff() {
        till.call("store.next", "{'observer': 1}").reply();
        return Json.parse(till.next().field("diff"));
    }

    @Test
    void a_condition_selects_by_its_arguments() {
        assertThat(run("'action': 'Select', 'condition': 'miles <= $args.most && _id != `a`'")
                        .reply())
                .isEqualTo("{'rows':[{'_id':'b','miles':2}]}");
    }

    @Test
    void a_removal_takes_only_the_sorted_part() {
        assertThat(run("'action': 'Remove', 'limit': 1, 'offset': 2, " + BY_MILES)
                        .field("ids"))
                .isEqualTo("[\"a\"]");
    }

    @Test
    void an_eviction_takes_the_matching_documents() {
        assertThat(run("'action': 'Evict', 'condition': 'miles > $args.most'").field("ids"))
                .isEqualTo("[\"c\"]");
    }

    @Test
    void a_live_query_names_its_changes() {
        till.send(
                1,
                "store.observe",
                statement("builder.find", "'action': 'Select', " + BY_MILES, "{}") + ", 'withDiff': true}");
        till.next().text(Status.EVENT);

        upsert("{'_id': 'a', 'miles': 4}");

        assertThat(nextDiff())
                .isEqualTo(Json.parse("{\"insertions\":[],\"deletions\":[],\"updates\":[0],\"moves\":[[2,0]]}"));
    }

    @Test
    void strict_mode_does_not_hide_a_map() {
        till.execute("ALTER SYSTEM SET DQL_STRICT_MODE = true");
        upsert("{'_id': 'a', 'owner': {'name': 'Bob'}}");
        String owned = statement("builder.find", "'action': 'Select', 'condition': 'owner.age == 7'", "{}") + "}";
        String age = statement("builder.upsert", "", "{'value': {'_id': 'a', 'owner': {'age': 7}}}");
        till.send(1, "store.execute", age + "}"); // unlike a blocking call, this one runs on the loop
        till.next().reply();

        till.send(2, "store.observe", owned);

        assertThat(till.next().text(Status.EVENT)).contains("'name':'Bob'");
        assertThat(till.call("store.execute", owned).reply()).contains("'name':'Bob'");
    }

    @Test
    void a_subscription_warns_that_it_ignores_a_limit() {
        try (LogLines log = new LogLines("io.ibid.legacy")) {
            String subscription = statement("builder.find", "'action': 'Subscribe', 'limit': 1", "{}") + "}";

            till.request(Mode.WATCH, 1, "sync.subscribe", subscription).text(Status.PENDING);

            assertThat(log.lines()).anyMatch(line -> line.contains("ignores sort, limit and offset"));
        }
    }

    @Test
    void an_invalid_condition_is_rejected() {
        assertThat(till.call("builder.find", "{'collection': 'cars', 'action': 'Remove', 'condition': 'miles >'}")
                        .error())
                .contains("query/invalid");
    }

    @Test
    void an_empty_condition_does_not_select_everything() {
        assertThat(till.call("builder.find", "{'collection': 'cars', 'action': 'Remove', 'condition': ''}")
                        .error())
                .contains("query/invalid");
    }
}
