package io.ibid.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.*;
import io.ibid.legacy.*;
import io.ibid.testkit.Wait;
import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A typical Java application from before DQL. It has classes for callbacks, and reads documents and events through
 * fields.
 */
@Tag("slow")
class OldestTaskListTest {
    @TempDir
    File directory;

    private final BlockingQueue<String> steps = new LinkedBlockingQueue<>();
    private final List<DittoDocument> rows = new ArrayList<>();

    private Ditto ditto = null;
    private DittoCollection collection = null;
    private DittoLiveQuery liveQuery = null;

    private void setupTaskList() {
        this.collection = this.ditto.store.collection("tasks");

        class LiveQueryHandler implements DittoLiveQueryCallback {
            @SuppressWarnings({"unchecked", "rawtypes", "PatternMatchingInstanceof"}) // as in Java 8
            @Override
            public void update(List documents, DittoLiveQueryEvent event) {
                final List<DittoDocument> tasks = (List<DittoDocument>) documents;
                rows.clear();
                rows.addAll(tasks);
                if (event instanceof DittoLiveQueryEvent.Update) {
                    final DittoLiveQueryEvent.Update updateEvent = (DittoLiveQueryEvent.Update) event;
                    steps.add("+" + updateEvent.insertions + " -" + updateEvent.deletions + " ~" + updateEvent.updates
                            + " " + moves(updateEvent.moves));
                } else if (event instanceof DittoLiveQueryEvent.Initial) {
                    steps.add("initial " + tasks.size());
                }
            }
        }

        this.liveQuery = collection
                .findAll()
                .sort("dateCreated", DittoSortDirection.Ascending)
                .observe(new LiveQueryHandler());
    }

    private static String moves(List<DittoLiveQueryMove> moves) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < moves.size(); i++) {
            text.append(moves.get(i).getFrom()).append('>').append(moves.get(i).getTo());
        }
        return text.toString();
    }

    private void save(String task, int created) {
        Map<String, Object> content = new HashMap<>();
        content.put("text", task);
        content.put("isComplete", false);
        content.put("dateCreated", created);
        this.collection.upsert(content);
    }

    private void click(DittoDocument task) {
        class DocumentUpdater implements DittoSingleMutableDocumentUpdater {
            @Override
            public void update(DittoMutableDocument doc) {
                try {
                    doc.get("isComplete").set(!doc.get("isComplete").getBooleanValue());
                } catch (DittoError e) {
                    throw new AssertionError(e);
                }
            }
        }
        ditto.store.collection("tasks").findByID(task.id).update(new DocumentUpdater());
    }

    private String step() throws InterruptedException {
        return steps.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void a_task_list_from_before_dql_works_with_other_imports() throws Exception {
        DittoDependencies dependencies = new DefaultDittoDependencies(directory);
        DittoIdentity identity = new DittoIdentity.OnlinePlayground(dependencies, "app", "token");
        this.ditto = new Ditto(dependencies, identity);
        try {
            ditto.startSync();
        } catch (DittoError e) {
            throw new AssertionError(e);
        }
        setupTaskList();
        assertThat(step()).isEqualTo("initial 0");
        save("milk", 2);
        assertThat(step()).isEqualTo("+[0] -[] ~[] ");
        save("eggs", 1);
        assertThat(step()).isEqualTo("+[0] -[] ~[] ");
        assertThat(rows.get(1).get("text").getStringValue()).isEqualTo("milk");
        click(rows.get(1));
        assertThat(step()).isEqualTo("+[] -[] ~[1] ");
        assertThat(rows.get(1).get("isComplete").getBooleanValue()).isTrue();
        DittoDocument swiped = rows.get(0);
        ditto.store.collection("tasks").findByID(swiped.id).remove();
        assertThat(step()).isEqualTo("+[] -[0] ~[] ");
        liveQuery.stop();
        ditto.close();
    }
}
