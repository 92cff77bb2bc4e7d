package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.ibid.DittoAttachment;
import io.ibid.DittoAttachmentToken;
import io.ibid.DittoQueryResultItem;
import java.io.ByteArrayInputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** APPLY CHANGES with records. */
class SavingAcceptanceTest extends OneInstance {
    private static final String SCHEMA = """
            ALTER SYSTEM SET schema = 'COLLECTION orders (guests COUNTER, lines LIST (dish STRING),
                seats MAP OF STRING, note STRING, tip INTEGER, due STRING, price NUMBER, photo ATTACHMENT)'""";
    private static final String INSERT = """
            INSERT INTO orders DOCUMENTS ({'_id': 'o1', 'guests': 2, 'lines': [{'_id': 'a', 'dish': 'pie'}],
                'seats': {'a': 'ann', 'b': 'ben'}, 'note': 'window', 'due': '2026-03-15T10:30:45Z',
                'price': 10.0, 'photo': :photo})""";
    private static final String COLLEAGUE = """
            UPDATE orders APPLY guests INCREMENT BY 5
                SET lines = array_append(lines, {'_id': 'b', 'dish': 'tea'}), seats.c = 'cy', tip = 3""";
    private static final String SAVED = """
            SELECT [guests, lines[0].dish, lines[1].dish, seats, coalesce(note, 'none'), tip, due, price / 4,
                photo.len] AS saved FROM orders""";

    record Line(@JsonProperty("_id") String id, String dish) {}

    record Order(
            @JsonProperty("_id") String id,
            long guests,
            List<Line> lines,
            Map<String, String> seats,
            String note,
            int tip,
            Instant due,
            double price,
            DittoAttachmentToken photo) {}

    private DittoQueryResultItem first(String query) {
        return ditto.store.execute(query).getItems().getFirst();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_save_writes_only_what_differs_between_two_records(boolean savesUnderSchema) {
        try (DittoAttachment photo = ditto.store.newAttachment(new ByteArrayInputStream(new byte[1]));
                DittoAttachment retaken = ditto.store.newAttachment(new ByteArrayInputStream(new byte[2]))) {
            ditto.store.execute(SCHEMA);
            ditto.store.execute(INSERT, Map.of("photo", photo));
            Order read = first("SELECT * FROM orders").as(Order.class);
            Order edited = new Order(
                    read.id(),
                    read.guests() + 1,
                    List.of(new Line("a", "tart")),
                    Map.of("a", "ann"),
                    null,
                    read.tip(),
                    read.due(),
                    read.price(),
                    retaken.getToken());

            ditto.store.execute(COLLEAGUE);
            if (!savesUnderSchema) {
                ditto.store.execute("ALTER SYSTEM RESET schema");
            }
            ditto.store.execute(
                    "UPDATE orders APPLY CHANGES FROM :read TO :edited WHERE _id = :id",
                    Map.of("read", read, "edited", edited, "id", read.id()));
        }

        ditto.store.execute(SCHEMA);
        assertThat(first(SAVED).jsonString()).isEqualTo("""
                {"saved":[8,"tart","tea",{"a":"ann","c":"cy"},"none",3,"2026-03-15T10:30:45Z",2.5,2]}""");
    }
}
