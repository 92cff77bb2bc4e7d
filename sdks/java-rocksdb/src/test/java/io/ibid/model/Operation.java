package io.ibid.model;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A statement together with its meaning. The factories below are the whole model of DQL.
 *
 * @param meaning changes a collection, given as a map from ids to documents, and returns the outcome that a peer must
 *     produce
 */
record Operation(Statement statement, Function<NavigableMap<String, Document>, Outcome> meaning) {
    /** An ORDER BY clause that leaves no ties. */
    record Order(String text, Comparator<Document> comparator) {
        static final Order BY_ID = new Order("_id", Comparator.comparing(Document::id));
    }

    /** The clauses of an UPDATE between the collection and WHERE. */
    record Assignment(String text, Map<String, ?> arguments, UnaryOperator<Document> change) {}

    static final int NO_LIMIT = Integer.MAX_VALUE;

    Outcome applyTo(NavigableMap<String, Document> documents) {
        return meaning.apply(documents);
    }

    static Operation outlines(String collection, Condition where) {
        return outlines(collection, where, Order.BY_ID, NO_LIMIT, 0);
    }

    static Operation outlines(String collection, Condition where, Order order, int limit, int offset) {
        String tail = " ORDER BY " + order.text + (limit == NO_LIMIT ? "" : " LIMIT " + limit + " OFFSET " + offset);
        return new Operation(
                where.in("SELECT " + Document.OUTLINE + " FROM " + collection, tail, Map.of()),
                documents -> new Outcome.Rows(matching(documents, where)
                        .sorted(order.comparator)
                        .skip(offset)
                        .limit(limit)
                        .map(Document::outline)
                        .toList()));
    }

    static Operation wholeDocuments(String collection, Condition where) {
        return new Operation(
                where.in("SELECT * FROM " + collection, " ORDER BY _id", Map.of()),
                documents -> new Outcome.Rows(
                        matching(documents, where).map(Document::fields).toList()));
    }

    static Operation count(String collection, Condition where) {
        return new Operation(
                where.in("SELECT COUNT(*) AS total FROM " + collection),
                documents -> new Outcome.Rows(
                        List.of(Map.of("total", matching(documents, where).count()))));
    }

    /** Writes all of the documents, or none if an id is taken. */
    static Operation insert(String collection, List<Document> given) {
        return new Operation(
                insertion(collection, given, ""),
                documents -> given.stream().map(Document::id).anyMatch(documents::containsKey)
                        ? new Outcome.Refused("Identifier conflict")
                        : write(documents, given, (old, fresh) -> fresh));
    }

    static Operation insertAbsent(String collection, List<Document> given) {
        return new Operation(insertion(collection, given, " ON ID CONFLICT DO NOTHING"), documents -> {
            List<Document> absent = given.stream()
                    .filter(document -> !documents.containsKey(document.id()))
                    .toList();
            return write(documents, absent, (old, fresh) -> fresh);
        });
    }

    static Operation upsert(String collection, List<Document> given) {
        return new Operation(
                insertion(collection, given, " ON ID CONFLICT DO UPDATE"),
                documents -> write(documents, given, Document::upserted));
    }

    static Operation update(String collection, Assignment assignment, Condition where) {
        return new Operation(
                where.in("UPDATE " + collection + " " + assignment.text, "", assignment.arguments),
                documents -> write(
                        documents,
                        matching(documents, where).map(assignment.change).toList(),
                        (old, changed) -> changed));
    }

    /**
     * An UPDATE of all documents that fails halfway, at the document {@code id} if that exists, and then must leave no
     * trace.
     */
    static Operation updateFailingAt(String collection, String id) {
        Assignment increment = new Assignment(
                "APPLY hits INCREMENT BY CASE WHEN _id = :id THEN 1.5 ELSE 1 END",
                Map.of("id", id),
                document -> document.withHits(document.hits() + 1));
        Operation update = update(collection, increment, Condition.ALL);
        return new Operation(
                update.statement,
                documents ->
                        documents.containsKey(id) ? new Outcome.Refused("Expected 1.5") : update.applyTo(documents));
    }

    /** @param verb DELETE or EVICT, which mean the same on the peer that executes them */
    static Operation remove(String verb, String collection, Condition where) {
        return new Operation(where.in(verb + " FROM " + collection), documents -> {
            List<String> ids = matching(documents, where).map(Document::id).toList();
            ids.forEach(documents::remove);
            return new Outcome.Written(ids);
        });
    }

    private static Statement insertion(String collection, List<Document> given, String policy) {
        return new Statement(
                "INSERT INTO " + collection + " DOCUMENTS (:documents)" + policy,
                Map.of("documents", given.stream().map(Document::fields).toList()));
    }

    private static Stream<Document> matching(NavigableMap<String, Document> documents, Condition where) {
        return documents.values().stream().filter(where.holds());
    }

    private static Outcome write(
            NavigableMap<String, Document> documents, List<Document> given, BinaryOperator<Document> onConflict) {
        given.forEach(document -> documents.merge(document.id(), document, onConflict));
        return new Outcome.Written(given.stream().map(Document::id).sorted().toList());
    }
}
