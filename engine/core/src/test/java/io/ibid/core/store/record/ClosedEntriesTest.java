package io.ibid.core.store.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Known;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClosedEntriesTest {
    private static final DocumentKey KEY = new DocumentKey("c", DocumentId.of(Value.of(1)));
    private static final Path LIST = Path.of("m", "l");
    private static final Typing TYPING = new Typing(
            new TreeMap<>(),
            false,
            FieldType.MAP,
            Schemas.parse("COLLECTION c (a NUMBER, m (l LIST (n COUNTER, v NUMBER, o MAP, l LIST)), z NUMBER)")
                    .collections()
                    .get("c"));

    private final Random random = new Random(1);
    private final Names names = new Names();
    private final RecordWriter writer = new RecordWriter(names);

    @Test
    void the_record_is_the_same_as_if_every_entry_had_been_decoded() {
        Document[] replicas = {new Document(), new Document()};
        replicas[0].edit(new Dot(2, new Actor(1, 0))).insert(false);
        replicas[1].merge(replicas[0].extract(Known.NOTHING), 1);
        int compared = 0;
        for (int step = 3; step < 600; step++) {
            int peer = random.nextInt(2);
            Document document = replicas[peer];
            if (random.nextInt(4) == 0) {
                document.merge(replicas[1 - peer].extract(Known.NOTHING), step);
                document.reapTombs(0, 8);
            }
            Record record = Record.pending(names, KEY, writer.encode(document, Arrivals.PENDING, 0));
            List<Modification> writes = List.of(
                    new Modification.Set(LIST, edited(record.row(TYPING).field(LIST))),
                    new Modification.Set(Path.of(step % 2 == 0 ? "a" : "z"), Value.of(step)));
            Dot dot = new Dot(step, new Actor(1, peer));
            modify(document.edit(dot), writes, record, null);
            ClosedEntries closed = ClosedEntries.of(record, writes, TYPING);
            if (closed != null) {
                modify(closed.document().edit(dot), writes, record, closed);
                Encoded expected = writer.encode(document, Arrivals.PENDING, 0);
                Encoded spliced = writer.spliced(closed);
                assertThat(spliced.at(step)).as("step %d", step).isEqualTo(expected.at(step));
                assertThat(spliced.removals()).isEqualTo(expected.removals());
                compared++;
            }
            document.stamp(step);
        }
        assertThat(compared).isGreaterThan(590);
    }

    private static void modify(Edit edit, List<Modification> writes, Record record, @Nullable ClosedEntries closed) {
        writes.forEach(write -> new TypedFields(TYPING, record, closed).modify(edit, write, record));
    }

    private Value edited(Value list) {
        List<Value> elements = new ArrayList<>(list instanceof Value.Array array ? array.elements() : List.of());
        for (int i = random.nextInt(3); i > 0; i--) {
            int id = random.nextInt(8);
            elements.removeIf(element -> ((Value.Struct) element).get("_id").equals(Value.of("k" + id)));
            String field = List.of("'n':%d", "'v':%d", "'o':{'x':%d}", "'o':{}", "'l':[1,%d]")
                    .get(random.nextInt(5))
                    .formatted(random.nextInt(3));
            if (random.nextInt(4) > 0) {
                elements.add(
                        random.nextInt(elements.size() + 1),
                        Json.parse("{'_id':'k%d',%s}".formatted(id, field).replace('\'', '"')));
            }
        }
        return new Value.Array(elements);
    }
}
