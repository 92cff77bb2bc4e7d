package io.ibid.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAsyncCancellable;
import io.ibid.DittoConfig;
import io.ibid.DittoConnection;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoPeer;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.DittoStore;
import io.ibid.DittoStoreObserver;
import io.ibid.DittoSync;
import io.ibid.DittoSyncSubscription;
import io.ibid.serialization.DittoCborSerializable;
import io.ibid.testkit.Wait;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A typical server application for version 5 of Ditto: a manager that owns the instance, and a repository with stages.
 */
@Tag("slow")
class TaskBoardTest {
    @TempDir
    File directory;

    private record Task(String id, String title, boolean done) {}

    private static final class Manager {
        private final Ditto ditto;
        private final DittoAsyncCancellable presence;
        private boolean syncEnabled;

        /** Declares nothing and catches only what it has to. */
        Manager(File directory, String offlineToken) {
            DittoConfig.Builder builder = new DittoConfig.Builder("f3b5f1a2-7c1d-4a54-9f0e-1f0a5b1c2d3e");
            builder.smallPeersOnlyConnect(null);
            DittoConfig config = builder.persistenceDirectory(directory).build();
            this.ditto = DittoFactory.create(config);
            try {
                this.ditto.setOfflineOnlyLicenseToken(offlineToken);
            } catch (DittoException e) {
                throw new RuntimeException("not activated", e);
            }
            this.ditto.setDeviceName("Java");
            presence = ditto.getPresence().observe((graph) -> {
                for (DittoPeer peer : graph.getRemotePeers()) {
                    for (DittoConnection connection : peer.getConnections()) {
                        System.out.println(connection.getId() + connection.getConnectionType());
                    }
                }
            });
            setSyncEnabled(true);
        }

        synchronized void setSyncEnabled(boolean enabled) {
            if (enabled == syncEnabled) {
                return;
            }
            if (enabled) {
                try {
                    ditto.getSync().start();
                } catch (DittoException e) {
                    throw new RuntimeException(e);
                }
            } else {
                ditto.getSync().stop();
            }
            syncEnabled = enabled;
        }

        void destroy() throws Exception {
            presence.cancel();
            ditto.close();
        }
    }

    private static final class Repository {
        private final DittoStore store;
        private final DittoSync sync;

        Repository(Ditto ditto) {
            this.store = ditto.getStore();
            this.sync = ditto.getSync();
        }

        DittoSyncSubscription subscribe() throws DittoException {
            return sync.registerSubscription("SELECT * FROM tasks");
        }

        CompletionStage<Void> save(Task task) {
            DittoCborSerializable.Dictionary document = DittoCborSerializable.buildDictionary()
                    .put("_id", task.id())
                    .put("title", task.title())
                    .put("done", task.done())
                    .put("deleted", false)
                    .put("tick", System.currentTimeMillis())
                    .build();
            return store.execute(
                    "INSERT INTO tasks DOCUMENTS (:doc) ON ID CONFLICT DO UPDATE",
                    DittoCborSerializable.buildDictionary().put("doc", document).build());
        }

        void delete(String id) {
            try {
                store.execute(
                                "UPDATE %s SET deleted = true WHERE _id = :id".formatted("tasks"),
                                DittoCborSerializable.Dictionary.buildDictionary()
                                        .put("id", id)
                                        .build())
                        .toCompletableFuture()
                        .join();
            } catch (Error e) {
                throw new RuntimeException(e);
            }
        }

        CompletionStage<List<Task>> all() {
            return store.executeRaw("SELECT * FROM tasks WHERE NOT deleted").thenApply(this::tasks);
        }

        CompletionStage<Optional<Task>> byId(String id) {
            return store.executeRaw(
                            "SELECT * FROM tasks WHERE _id = :id",
                            DittoCborSerializable.buildDictionary()
                                    .put("id", id)
                                    .build())
                    .thenApply(result -> tasks(result).stream().findFirst());
        }

        DittoStoreObserver observe(Consumer<List<Task>> changed) throws DittoException {
            return store.registerObserver(
                    "SELECT * FROM tasks WHERE NOT deleted ORDER BY title ASC",
                    result -> changed.accept(tasks(result)));
        }

        private List<Task> tasks(DittoQueryResult result) {
            List<Task> tasks = new ArrayList<>();
            for (var item : result.getItems()) {
                tasks.add(task(item));
            }
            return tasks;
        }

        private Task task(DittoQueryResultItem item) {
            DittoCborSerializable.Dictionary value = item.getValue();
            try {
                return new Task(
                        value.get("_id").asString(),
                        value.get("title").asString(),
                        value.get("done").asBoolean());
            } catch (DittoException e) {
                throw new RuntimeException(e);
            }
        }
    }

    @Test
    void a_manager_and_a_repository_of_version_5_work_with_other_imports() throws Exception {
        Manager manager = new Manager(directory, "token");
        Repository tasks = new Repository(manager.ditto);
        BlockingQueue<List<Task>> shown = new LinkedBlockingQueue<>();
        DittoSyncSubscription subscription = tasks.subscribe();
        DittoStoreObserver observer = tasks.observe(shown::add);
        assertThat(shown.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEmpty();

        Task milk = new Task("1", "milk", false);
        tasks.save(milk).toCompletableFuture().get();
        assertThat(shown.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).containsExactly(milk);
        assertThat(tasks.all().toCompletableFuture().get()).containsExactly(milk);
        assertThat(tasks.byId("1").toCompletableFuture().get()).contains(milk);
        tasks.delete("1");
        assertThat(shown.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEmpty();

        manager.setSyncEnabled(false);
        assertThat(manager.ditto.getSync().isActive()).isFalse();
        try {
            subscription.close();
        } catch (IOException e) {
            throw new RuntimeException(e);
        }
        try {
            observer.close();
        } catch (DittoException e) {
            throw new RuntimeException(e);
        }
        manager.destroy();
        assertThat(manager.ditto.isClosed()).isTrue();
    }
}
