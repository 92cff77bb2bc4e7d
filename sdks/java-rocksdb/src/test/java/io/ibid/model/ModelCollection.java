package io.ibid.model;

import io.ibid.testkit.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The plain map that a collection must equal on the peer that writes it, and the comparisons with it. */
class ModelCollection {
    /** Whole documents are read in pieces of this size, so that a result fits a small heap. */
    private static final int READ_BYTES = 2 << 20;

    final String name;
    final Workload workload;

    /** By name. They are registered on every peer that has the collection. */
    final Map<String, Operation> observers = new TreeMap<>();

    PeerProcess writer;

    /** Replaced by each commit, never changed. */
    NavigableMap<String, Document> documents = new TreeMap<>();

    ModelCollection(String name, Workload workload, PeerProcess writer) {
        this.name = name;
        this.workload = workload;
        this.writer = writer;
    }

    List<PeerProcess> peers() {
        return List.of(writer);
    }

    /** Makes the registrations that last only while the database is open. */
    void registerOn(PeerProcess peer) {
        observers.forEach((observer, query) -> register(peer, observer, query.statement()));
    }

    void observe(String observer, Operation query) {
        observers.put(observer, query);
        peers().forEach(peer -> register(peer, observer, query.statement()));
    }

    private static void register(PeerProcess peer, String observer, Statement query) {
        peer.tell(app -> app.observe(observer, query));
    }

    /**
     * Returns the documents after these operations, whose outcomes must match the model's. Nothing is committed yet.
     */
    NavigableMap<String, Document> after(List<Operation> operations, List<App.Answer> answers) {
        NavigableMap<String, Document> next = new TreeMap<>(documents);
        for (int i = 0; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            require(
                    writer,
                    operation,
                    operation.applyTo(next).differenceFrom(answers.get(i).outcome()));
        }
        return next;
    }

    /** Applies operations that the writer has committed as one. */
    void commit(List<Operation> operations, List<App.Answer> answers) {
        long commitId = answers.stream().mapToLong(App.Answer::commitId).max().orElseThrow();
        commit(after(operations, answers), commitId);
    }

    void commit(NavigableMap<String, Document> next, long commitId) {
        documents = next;
    }

    /** The comparison after each step. */
    void compare() {
        compare(writer, Operation.outlines(name, Condition.ALL));
        compare(writer, Operation.count(name, Condition.ALL));
        awaitObservers(writer);
    }

    void compare(PeerProcess peer, Operation query) {
        require(peer, query, difference(peer, query));
    }

    /** Compares every byte of every document. */
    void compareBodies(PeerProcess peer) {
        List<String> ids = new ArrayList<>();
        int bytes = 0;
        for (Document document : documents.values()) {
            ids.add(document.id());
            bytes += document.body().length();
            if (bytes >= READ_BYTES || document.id().equals(documents.lastKey())) {
                compare(peer, Operation.wholeDocuments(name, Condition.idIn(List.copyOf(ids))));
                ids.clear();
                bytes = 0;
            }
        }
    }

    Optional<String> difference(PeerProcess peer, Operation query) {
        return query.applyTo(documents)
                .differenceFrom(peer.execute(query.statement()).outcome());
    }

    void awaitObservers(PeerProcess peer) {
        observers.forEach((observer, query) -> await(
                "the observer of " + query.statement() + " at " + peer,
                () -> query.applyTo(documents).differenceFrom(peer.ask(app -> app.lastObserved(observer)))));
    }

    static void require(PeerProcess peer, Operation operation, Optional<String> difference) {
        if (difference.isPresent()) {
            throw new AssertionError(operation.statement() + " at " + peer + ": " + difference.get());
        }
    }

    /** Polls, with backoff, until no difference is left. */
    static void await(String subject, Supplier<Optional<String>> difference) {
        Wait.explained(() -> subject + " does not catch up")
                .everyMs(200)
                .untilValue(difference::get, Optional::isEmpty);
    }

    @Override
    public String toString() {
        return name;
    }
}
