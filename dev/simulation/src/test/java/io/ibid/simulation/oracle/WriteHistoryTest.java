package io.ibid.simulation.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import org.junit.jupiter.api.Test;

class WriteHistoryTest {
    private static final DocumentKey KEY = new DocumentKey("a", DocumentId.of(Value.of("1")));

    private final Document document = new Document();

    private Edit set(String field, long time) {
        Edit edit = document.edit(new Dot(time, new Actor(0, time)));
        edit.set(Path.of(field), Value.of(time));
        return edit;
    }

    @Test
    void a_write_may_build_on_an_event_that_only_a_later_write_repeats() {
        var repeated = set("first", 10).delta();
        document.stamp(1);
        var building = set("second", 20).delta();
        WriteHistory history = new WriteHistory();
        history.add(KEY, repeated.vv(), building, null);
        history.add(KEY, VersionVector.EMPTY, repeated, null);

        Document merged = history.mergeOf(KEY, document.vv());

        assertThat(merged.siblings(Path.of("first"))).hasSize(1);
        assertThat(merged.siblings(Path.of("second"))).hasSize(1);
    }
}
