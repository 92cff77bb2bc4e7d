package service;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoObserver;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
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

/**
 * The to-do list of the example {@code tasks} over HTTP. The service holds the whole list, so it responds from its
 * local database. It notifies browsers of every change, whichever peer made it.
 */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
@RequestMapping("/tasks")
public class Service {
    private static final String SHOWN = "SELECT * FROM tasks WHERE deleted = false ORDER BY createdAt, _id";

    private final Ditto ditto;

    Service(Ditto ditto) {
        this.ditto = ditto;
    }

    public static void main(String[] args) {
        SpringApplication service = new SpringApplication(Service.class);
        // Browsers keep their streams open indefinitely, so a shutdown must not wait for them.
        service.setDefaultProperties(Map.of("server.shutdown", "immediate"));
        service.run(args);
    }

    /** Options: {@code --data=FOLDER}, {@code --listen=PORT}, {@code --connect=HOST:PORT}. */
    @Bean(destroyMethod = "close")
    static Ditto ditto(
            @Value("${data:./service}") String folder,
            @Value("${listen:4064}") int port,
            @Value("${connect:}") String remote)
            throws DittoException {
        Ditto ditto = DittoFactory.create(
                new DittoConfig.Builder("tasks").persistenceDirectory(folder).build());
        ditto.updateTransportConfig(config -> {
            config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port);
            if (!remote.isEmpty()) {
                config.connect().addTcpServers(remote);
            }
        });
        ditto.sync.registerSubscription("SELECT * FROM tasks");
        ditto.sync.start();
        return ditto;
    }

    @GetMapping(produces = MediaType.APPLICATION_JSON_VALUE)
    String list() {
        return json(ditto.store.execute(SHOWN));
    }

    /** The list now and after each change, as server-sent events. */
    @GetMapping(path = "/live", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    SseEmitter live() {
        SseEmitter browser = new SseEmitter(0L); // for as long as it stays
        DittoObserver observer = ditto.store.registerObserver(SHOWN, result -> {
            try {
                browser.send(json(result));
            } catch (IOException | IllegalStateException gone) {
                browser.completeWithError(gone);
            }
        });
        browser.onCompletion(observer::cancel);
        return browser;
    }

    @PostMapping
    @ResponseStatus(HttpStatus.CREATED)
    Map<String, String> add(@RequestBody Map<String, String> task) {
        String title = task.getOrDefault("title", "");
        if (title.isBlank()) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "a task has a title");
        }
        String id = UUID.randomUUID().toString();
        long now = System.currentTimeMillis();
        ditto.store.execute(
                "INSERT INTO tasks DOCUMENTS (:task)",
                Map.of("task", Map.of("_id", id, "title", title, "done", false, "deleted", false, "createdAt", now)));
        return Map.of("_id", id);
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

    private static String json(DittoQueryResult result) {
        return result.getItems().stream()
                .map(DittoQueryResultItem::jsonString)
                .collect(Collectors.joining(",", "[", "]"));
    }
}
