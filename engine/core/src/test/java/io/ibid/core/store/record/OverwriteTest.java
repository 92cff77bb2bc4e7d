package io.ibid.core.store.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.RandomReplicas;
import io.ibid.core.store.TestStore;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueGenerator;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The CRDT kernel is the oracle: a record that is overwritten without decoding its cells must have the same bytes as
 * one that the kernel writes.
 */
class OverwriteTest {
    private static final DocumentKey KEY = TestStore.key("x");

    private final Names names = new Names();
    private final RecordWriter writer = new RecordWriter(names);
    private final Random random = new Random(1);
    private final ValueGenerator values = new ValueGenerator(1);
    private int overwritten;
    private int declined;

    @Test
    @Tag("slow")
    void documents_of_any_shape_get_the_bytes_that_the_kernel_gives_them() {
        for (int i = 0; i < 1_000; i++) {
            Document document = new Document();
            Edit edit = document.edit(new Dot(1L << 40, new Actor(1, 2)));
            edit.insert(false);
            new TypedFields(Typing.FLEXIBLE).insert(edit, values.struct(3));
            for (int field = random.nextInt(30); field > 0; field--) {
                edit.set(Path.of("field" + field), Value.of(field));
            }
            document.stamp(1);
            update(stored(writer.encode(document, 1, 0), 1), 12);
        }
        assertThat(overwritten).isGreaterThan(2_000);
    }

    @Test
    @Tag("slow")
    void documents_of_any_history_get_them_too_or_are_left_to_the_kernel() {
        for (int seed = 0; seed < 4_000; seed++) {
            RandomReplicas replicas = new RandomReplicas(seed, 3);
            replicas.steps(1 + seed % 12);
            Document document = replicas.documents().getFirst();
            if (document.visible(false)) {
                update(stored(writer.encode(document, replicas.commit(0), 0), replicas.commit(0)), 2);
            }
        }
        assertThat(overwritten).isGreaterThan(200);
        assertThat(declined).isGreaterThan(200);
    }

    /** Runs this many transactions of two statements each. */
    private void update(Record first, int transactions) {
        Record record = first;
        for (int i = 0; i < transactions; i++) {
            VersionVector before = record.vv();
            Dot event = new Dot(before.maxHlc() + 1 + random.nextInt(1 << 20), new Actor(1, random.nextInt(4)));
            Record pending = Record.pending(names, KEY, statement(record, event, before));
            record = stored(statement(pending, event, before), record.commit() + 1);
        }
    }

    private Encoded statement(Record record, Dot event, VersionVector before) {
        Typing typing = random.nextInt(4) == 0 ? Typing.STRICT : Typing.FLEXIBLE;
        List<Modification> modifications = modifications(record.view());
        Document document = record.document();
        Edit edit = document.edit(event, before);
        modifications.forEach(modification -> new TypedFields(typing).modify(edit, modification, record));
        Encoded cells = writer.encode(document, Arrivals.PENDING, event.hlc());

        Overwrite overwrite = Overwrite.of(record, modifications, typing);
        if (overwrite == null) {
            declined++;
        } else {
            overwritten++;
            Encoded direct = writer.overwritten(overwrite, event);
            assertThat(direct.at(1)).as("%s", modifications).isEqualTo(cells.at(1));
            assertThat(direct.valueBytes()).isEqualTo(cells.valueBytes());
            assertThat(direct.greatestActor()).isEqualTo(cells.greatestActor());
            assertThat(direct.mayHaveTokens()).isEqualTo(cells.mayHaveTokens());
        }
        return cells;
    }

    private List<Modification> modifications(View fields) {
        List<Modification> modifications = new ArrayList<>();
        for (int i = random.nextInt(2); i >= 0; i--) {
            int field = random.nextInt(fields.size() + 1);
            Path path = Path.of(field < fields.size() ? fields.name(field) : "new");
            modifications.add(new Modification.Set(path, values.value(random.nextInt(10) == 0 ? 1 : 0)));
        }
        return modifications;
    }

    private Record stored(Encoded encoded, long commit) {
        return Record.read(names, Keys.document(1, KEY.id()), KEY, encoded.at(commit));
    }
}
