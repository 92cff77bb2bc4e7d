package io.ibid.core.store.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Known;
import io.ibid.core.store.TestStore;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which merged inserts a connector's event reports as those of another row. */
class ConcurrentInsertTest {
    @ParameterizedTest
    @ValueSource(longs = {10, 30})
    void an_insert_that_did_not_know_the_document_keeps_its_values_even_if_they_lose(long hlc) {
        ConnectorEvent event = merge(inserted(new Document(), 20, "office"), inserted(new Document(), hlc, "device"));

        assertThat(event.concurrentInsert()).isEqualTo(Value.Struct.EMPTY.with("name", Value.of("device")));
        assertThat(event.writes()).containsOnlyOnce(new FieldWrite(Path.ROOT, new Dot(hlc, new Actor(hlc, 0)), null));
        assertThat(ConnectorEvent.decode(event.encode(0))).isEqualTo(event);
    }

    @Test
    void upserts_of_a_known_document_are_updates_even_if_they_are_concurrent() {
        Document server = inserted(new Document(), 10, "office");

        assertThat(merge(server, upserted(20)).concurrentInsert()).isNull();
        assertThat(merge(server, upserted(30)).concurrentInsert()).isNull();
    }

    @Test
    void inserts_that_have_met_before_the_server_are_told_apart() {
        Document merged = inserted(new Document(), 10, "till");
        merged.merge(inserted(new Document(), 20, "tablet").extract(Known.NOTHING), 1);
        Record now = Record.of(TestStore.key("a"), merged);
        ConnectorEvent event = Objects.requireNonNull(ConnectorEvent.of(2, null, now, false));

        assertThat(ConnectorEvent.decode(event.encode(0))).isEqualTo(event);
        assertThat(event.withoutLosingInserts().after()).isEqualTo(now.row().document());
        assertThat(event.losingInserts(null, now))
                .extracting(ConnectorEvent::concurrentInsert)
                .containsExactly(Value.Struct.EMPTY.with("name", Value.of("till")));
    }

    @Test
    void concurrent_upserts_of_a_document_that_the_server_lacks_are_one_insert() {
        Document merged = upserted(20);
        merged.merge(upserted(30).extract(Known.NOTHING), 1);
        Record now = Record.of(TestStore.key("a"), merged);

        assertThat(Objects.requireNonNull(ConnectorEvent.of(2, null, now, false))
                        .losingInserts(null, now))
                .isEmpty();
    }

    private static Document upserted(long hlc) {
        return inserted(inserted(new Document(), 10, "office"), hlc, "device " + hlc);
    }

    private static Document inserted(Document document, long hlc, String name) {
        Edit edit = document.edit(new Dot(hlc, new Actor(hlc, 0)), document.vv());
        edit.exist();
        edit.set(Path.of("name"), Value.of(name));
        return document;
    }

    private static ConnectorEvent merge(Document server, Document device) {
        Record old = Record.of(TestStore.key("a"), server);
        server.merge(device.extract(Known.NOTHING), 1);
        return Objects.requireNonNull(ConnectorEvent.of(2, old, Record.of(TestStore.key("a"), server), false));
    }
}
