package com.example.tasks;

import io.ibid.Ditto;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The tasks on this device. A write is on disk when its method returns, with or without a network. */
final class TaskStore {
    static final String TASKS =
            "SELECT _id, title, done FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id";

    record Task(String _id, String title, boolean done) {}

    private final Ditto ditto;

    TaskStore(Ditto ditto) {
        this.ditto = ditto;
        // A subscription says which documents to fetch from other peers.
        ditto.sync.registerSubscription("SELECT * FROM tasks");
    }

    List<Task> list() {
        return ditto.store.execute(TASKS).getItems().stream()
                .map(row -> row.as(Task.class))
                .toList();
    }

    /** Returns the id of the new task. */
    String add(String title) {
        String id = UUID.randomUUID().toString();
        ditto.store.execute("""
                INSERT INTO tasks
                DOCUMENTS ({'_id': :id, 'title': :title, 'done': false, 'deleted': false, 'createdAt': clock()})
                """, Map.of("id", id, "title", title));
        return id;
    }

    void setDone(String id, boolean done) {
        ditto.store.execute("UPDATE tasks SET done = :done WHERE _id = :id", Map.of("id", id, "done", done));
    }

    void remove(String id) {
        ditto.store.execute("UPDATE tasks SET deleted = true WHERE _id = :id", Map.of("id", id));
    }

    /** Gives up a change that the server has refused. The server's version of the task then comes back. */
    void discard(String changeId) {
        ditto.store.execute("DELETE FROM system:undelivered WHERE _id = :id", Map.of("id", changeId));
    }
}
