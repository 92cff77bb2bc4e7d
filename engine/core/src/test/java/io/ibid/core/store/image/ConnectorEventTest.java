package io.ibid.core.store.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Known;
import io.ibid.core.store.TestStore;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectorEventTest {
    private static final int MEMBERS = 3_000;

    @Test
    void the_losses_of_a_wide_object_need_memory_in_proportion_to_its_members() {
        Document winner = written(20, "won");
        Record old = Record.of(TestStore.key("a"), winner);
        winner.merge(written(10, "lost").extract(Known.NOTHING), 1);
        Record now = Record.of(TestStore.key("a"), winner);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        List<ConnectorEvent> losses = List.copyOf(ConnectorEvent.ofLosses(2, old, now));

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(MEMBERS * 10_000L);
        assertThat(losses).singleElement().satisfies(loss -> {
            assertThat(loss.writes()).hasSize(MEMBERS);
            assertThat(loss.before()).isEqualTo(fields("won"));
            assertThat(loss.after()).isEqualTo(fields("lost"));
        });
    }

    private static Document written(long hlc, String text) {
        Document document = new Document();
        Edit edit = document.edit(new Dot(hlc, new Actor(hlc, 0)), document.vv());
        edit.insert(true);
        edit.map(Path.of("doc"));
        for (int member = 0; member < MEMBERS; member++) {
            edit.set(Path.of("doc", "m" + member), Value.of(text));
        }
        return document;
    }

    private static Value.Struct fields(String text) {
        Value.Struct.Builder members = Value.Struct.builder();
        for (int member = 0; member < MEMBERS; member++) {
            members.put("m" + member, Value.of(text));
        }
        return Value.Struct.EMPTY.with("doc", members.build());
    }
}
