package service;

import io.ibid.Ditto;
import io.ibid.DittoObserver;
import io.ibid.DittoQueryResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** A to-do list over HTTP. The service holds the whole list, so it responds from its local database. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
@RequestMapping("/tasks")
public class Service {
    private static final String SHOWN =
            "SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id";

    record Task(String _id, String title, boolean done, boolean deleted, long createdAt) {}

    private final Ditto ditto;

    Service(Ditto ditto) {
        this.ditto = ditto;
    }

    public static void main(String[] args) {
        SpringApplication.run(Service.class, args);
    }

    @GetMapping
    List<Task> list() {
        return rows(ditto.store.execute(SHOWN), Task.class);
    }

    @GetMapping("/refused")
    List<Object> refused() {
        return rows(ditto.store.execute("SELECT * FROM system:undelivered WHERE reason != 'waiting'"), Object.class);
    }

    /** The list now and after each change, as server-sent events. */
    @GetMapping("/live")
    SseEmitter live() {
        SseEmitter browser = new SseEmitter(0L); // for as long as it stays
        DittoObserver observer = ditto.store.registerObserver(SHOWN, result -> {
            try {
                browser.send(rows(result, Task.class));
            } catch (IOException | IllegalStateException gone) {
                browser.completeWithError(gone);
            }
        });
        browser.onCompletion(observer::cancel);
        return browser;
    }

    @PostMapping
    @ResponseStatus(HttpStatus.CREATED)
    Task add(@RequestBody Map<String, String> form) {
        String title = form.get("title");
        if (title == null || title.isBlank()) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "a task has a title");
        }
        Task task = new Task(UUID.randomUUID().toString(), title, false, false, System.currentTimeMillis());
        ditto.store.execute("INSERT INTO tasks DOCUMENTS (:task)", Map.of("task", task));
        return task;
    }

    @PutMapping("/{id}/done")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void done(@PathVariable String id, @RequestBody boolean done) {
        change("UPDATE tasks SET done = :value WHERE _id = :id", id, done);
    }

    /** Only marks the task as removed, so that it stays removed if another user ticks it off at the same time. */
    @DeleteMapping("/{id}")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void remove(@PathVariable String id) {
        change("UPDATE tasks SET deleted = :value WHERE _id = :id", id, true);
    }

    private void change(String statement, String id, boolean value) {
        DittoQueryResult result = ditto.store.execute(statement, Map.of("id", id, "value", value));
        if (result.mutatedDocumentIds().isEmpty()) {
            throw new ResponseStatusException(HttpStatus.NOT_FOUND, "there is no task " + id);
        }
    }

    private static <T> List<T> rows(DittoQueryResult result, Class<T> type) {
        return result.getItems().stream().map(item -> item.as(type)).toList();
    }
}
