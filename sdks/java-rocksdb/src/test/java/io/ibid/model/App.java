package io.ibid.model;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoStoreObserver;
import io.ibid.DittoSyncSubscription;
import io.ibid.DittoTransaction;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The application in a peer's JVM. It reads requests from stdin, performs them through the public SDK, and responds on
 * stdout.
 */
final class App {
    static final String DATABASE = "model";

    /** Code that the test sends to the application. */
    interface Request<T> extends Serializable {
        T perform(App app) throws Exception;
    }

    /** @param commitId 0 if nothing was committed */
    record Answer(Outcome outcome, long commitId) implements Serializable {}

    private record Observer(DittoStoreObserver handle, AtomicReference<Outcome> latest) {}

    private final Map<String, DittoSyncSubscription> subscriptions = new HashMap<>();
    private final Map<String, Observer> observers = new HashMap<>();
    private Ditto ditto;

    public static void main(String[] arguments) throws Exception {
        ObjectOutputStream answers = new ObjectOutputStream(new BufferedOutputStream(System.out));
        answers.flush();
        System.setOut(System.err);
        ObjectInputStream requests = new ObjectInputStream(System.in);
        App app = new App();
        try {
            while (true) {
                answers.writeObject(((Request<?>) requests.readObject()).perform(app));
                answers.reset();
                answers.flush();
            }
        } catch (EOFException theTestHasEnded) {
            Runtime.getRuntime().halt(0);
        } catch (Throwable failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    /** Shrinks the thresholds for the rest of the process's life. */
    void shrinkThresholds(long seed) {
        tinyTuning(seed).install();
    }

    /** The tiniest sort would scan a thousand documents once for each row, which takes minutes. */
    static Tuning tinyTuning(long seed) {
        Tuning tuning = Tuning.tiny(seed).with(QueryThreshold.INDEX_SORT_BYTES, 16 << 10);
        if (seed % 4 == 1) { // two peers then take the paths of a large server, and those of other seeds the plain ones
            tuning = tuning.with(SyncThreshold.CROWD_SESSIONS, 0)
                    .with(SyncThreshold.PINNED_IDS, 16)
                    .with(SyncThreshold.INDEXED_BACKFILL_DOCUMENTS, 0)
                    .with(SyncThreshold.SHORTLIST_DOCUMENTS, 10_000);
        }
        // Some seeds extract and merge every document, so that the same model checks both ways of a backfill.
        return seed % 4 == 1 ? tuning.with(StoreThreshold.PLAIN_DOCUMENT_SLOTS, 0) : tuning;
    }

    void open(String folder) {
        ditto = DittoFactory.create(new DittoConfig.Builder(DATABASE)
                .persistenceDirectory(Path.of(folder))
                .build());
        ditto.updateTransportConfig(config ->
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(0));
    }

    void close() {
        ditto.close();
        subscriptions.clear();
        observers.clear();
    }

    /** Starts sync unless it is active, and returns the address of the listener. */
    String startSync() throws DittoException {
        ditto.getSync().start();
        try (DittoQueryResult result = ditto.store.execute("SELECT * FROM system:transports_info")) {
            return result.getItems().getFirst().getJsonString().replaceAll(".*(127\\.0\\.0\\.1:\\d+).*", "$1");
        }
    }

    void stopSync() {
        ditto.getSync().stop();
    }

    void dialOnly(List<String> addresses) {
        ditto.updateTransportConfig(config -> {
            config.connect().tcpServers().clear();
            config.connect().tcpServers().addAll(addresses);
        });
    }

    /** Replaces the subscription to a collection. */
    void subscribe(String collection, Statement query) throws DittoException {
        if (subscriptions.containsKey(collection)) {
            subscriptions.get(collection).cancel();
        }
        subscriptions.put(collection, ditto.getSync().registerSubscription(query.text(), query.arguments()));
    }

    /** Replaces the observer of this name. */
    void observe(String name, Statement query) throws DittoException {
        if (observers.containsKey(name)) {
            observers.get(name).handle.cancel();
        }
        AtomicReference<Outcome> latest = new AtomicReference<>(new Outcome.Refused("the observer was never called"));
        DittoStoreObserver handle = ditto.getStore().registerObserver(query.text(), query.arguments(), result -> {
            latest.set(rows(result));
        });
        observers.put(name, new Observer(handle, latest));
    }

    Outcome lastObserved(String name) {
        return observers.get(name).latest.get();
    }

    /** Submits all statements before it waits for the first. */
    List<Answer> execute(List<Statement> statements) {
        List<CompletionStage<Answer>> stages = new ArrayList<>();
        for (Statement statement : statements) {
            stages.add(ditto.getStore()
                    .executeRaw(statement.text(), expandAll(statement.arguments()))
                    .handle((result, failure) -> answer(statement, result, failure)));
        }
        return stages.stream().map(stage -> stage.toCompletableFuture().join()).toList();
    }

    /** Executes the statements in one transaction, which continues after a statement that fails. */
    List<Answer> transact(List<Statement> statements, boolean commit) {
        List<CompletableFuture<DittoQueryResult>> results = new ArrayList<>();
        ditto.getStore()
                .transaction(transaction -> {
                    for (Statement statement : statements) {
                        results.add(transaction
                                .executeRaw(statement.text(), expandAll(statement.arguments()))
                                .toCompletableFuture());
                        results.getLast().handle((result, failure) -> result).join();
                    }
                    return CompletableFuture.completedFuture(
                            commit
                                    ? DittoTransaction.Result.commit(true)
                                    : DittoTransaction.Result.<Boolean>rollback());
                })
                .toCompletableFuture()
                .join();
        // Results have their commit id only now.
        List<Answer> answers = new ArrayList<>();
        for (Statement statement : statements) {
            answers.add(results.removeFirst()
                    .handle((result, failure) -> answer(statement, result, failure))
                    .join());
        }
        return answers;
    }

    private static Answer answer(Statement statement, @Nullable DittoQueryResult result, @Nullable Throwable failure) {
        if (result == null) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return new Answer(new Outcome.Refused(String.valueOf(cause)), 0);
        }
        try (result) {
            if (statement.text().startsWith("SELECT")) {
                return new Answer(rows(result), 0);
            }
            List<String> ids = result.mutatedDocumentIds().stream()
                    .map(String.class::cast)
                    .sorted()
                    .toList();
            return new Answer(new Outcome.Written(ids), result.getCommitId() == null ? 0 : result.getCommitId());
        }
    }

    private static Outcome rows(DittoQueryResult result) {
        List<Map<String, Object>> rows = new ArrayList<>();
        result.getItems().forEach(item -> {
            Map<String, Object> row = new TreeMap<>(item.getValue());
            row.computeIfPresent("body", (name, body) -> Filler.of((String) body));
            rows.add(row);
        });
        return new Outcome.Rows(rows);
    }

    private static Map<String, ?> expandAll(Map<?, ?> fields) {
        Map<String, Object> expanded = new HashMap<>();
        fields.forEach((name, value) -> expanded.put((String) name, expand(value)));
        return expanded;
    }

    private static Object expand(Object value) {
        return switch (value) {
            case Filler filler -> filler.expand();
            case Map<?, ?> fields -> expandAll(fields);
            case List<?> elements -> elements.stream().map(App::expand).toList();
            default -> value;
        };
    }
}
