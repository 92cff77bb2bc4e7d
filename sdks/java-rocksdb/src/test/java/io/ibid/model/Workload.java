package io.ibid.model;

import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsLast;

import io.ibid.model.Operation.Assignment;
import io.ibid.model.Operation.Order;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Draws the documents and statements for one collection. */
final class Workload {
    /** Leaves room for the other fields below the limit of 5 MiB for a document. */
    private static final int BODY_BYTES_MAX = (5 << 20) - 2_000;

    /** A statement takes no further documents beyond this, so that its arguments fit a small heap. */
    private static final int BATCH_BYTES = 2 << 20;

    /** Longer than the part of a value that an index entry holds. */
    static final String LONG_PREFIX = "x".repeat(1_100);

    private static final int KINDS = 4;
    private static final int NUMBERS = 100;
    private static final List<String> INDEXES = List.of("kind", "n", "label", "kind, n DESC", "label DESC, n", "hits");
    private static final List<Order> ORDERS = List.of(
            Order.BY_ID,
            new Order("_id DESC", comparing(Document::id).reversed()),
            new Order("n, _id", comparing(Document::n).thenComparing(Document::id)),
            new Order("n DESC, _id", comparing(Document::n).reversed().thenComparing(Document::id)),
            new Order(
                    "kind, n, _id",
                    comparing(Document::kind).thenComparing(Document::n).thenComparing(Document::id)),
            new Order(
                    "label, _id",
                    comparing(Document::label, nullsLast(naturalOrder())).thenComparing(Document::id)));

    private final RandomGenerator random;
    private final String collection;
    private final int ids;
    private final int hugeDocuments;
    private final int sizeDivisor;

    /**
     * @param hugeDocuments about how many documents of a full collection take more than 300 kB
     * @param sizeDivisor makes all bodies so many times smaller
     */
    Workload(RandomGenerator random, String collection, int hugeDocuments, int sizeDivisor) {
        this.sizeDivisor = sizeDivisor;
        this.random = random;
        this.collection = collection;
        this.hugeDocuments = hugeDocuments;
        this.ids = hugeDocuments * pick(List.of(3, 30, 300));
    }

    /** Statements that fill most of an empty collection. */
    List<Operation> initialLoad() {
        List<Operation> load = new ArrayList<>();
        for (int drawn = 0; drawn < ids; ) {
            List<Document> batch = documents(ids - drawn);
            load.add(Operation.upsert(collection, batch));
            drawn += batch.size();
        }
        return load;
    }

    Operation write() {
        return switch (random.nextInt(12)) {
            case 0, 1 -> Operation.insert(collection, documents(logUniform(1, 8)));
            case 2 -> Operation.insertAbsent(collection, documents(logUniform(1, ids)));
            case 3, 4, 5 -> upsert();
            case 6 -> Operation.remove("DELETE", collection, condition().and(kindCondition()));
            case 7 -> Operation.updateFailingAt(collection, id());
            case 8 -> replaceBody();
            default -> Operation.update(collection, assignment(), condition());
        };
    }

    Operation upsert() {
        return Operation.upsert(collection, documents(logUniform(1, ids)));
    }

    /** An UPDATE that changes every document, each time it runs. */
    Operation updateAll() {
        return Operation.update(collection, incrementN(), Condition.ALL);
    }

    Operation evict() {
        return Operation.remove("EVICT", collection, condition());
    }

    /** A query among the documents that meet {@code scope}. */
    Operation query(Condition scope) {
        Condition where = scope.and(condition());
        return switch (random.nextInt(6)) {
            case 0 -> Operation.count(collection, where);
            case 1 -> Operation.wholeDocuments(collection, scope.and(idIs(id())));
            case 2, 3 -> Operation.outlines(collection, where, pick(ORDERS), Operation.NO_LIMIT, 0);
            default ->
                Operation.outlines(collection, where, pick(ORDERS), logUniform(1, 100), pick(List.of(0, 0, 0, 2)));
        };
    }

    Statement indexChange() {
        int index = random.nextInt(INDEXES.size());
        String name = "index" + index + " ON " + collection;
        return new Statement(
                random.nextInt(5) == 0
                        ? "DROP INDEX IF EXISTS " + name
                        : "CREATE INDEX IF NOT EXISTS " + name + " (" + INDEXES.get(index) + ")");
    }

    /** The condition of a subscription. Documents enter and leave it as they are written. */
    Condition filter() {
        int bound = random.nextInt(NUMBERS);
        return switch (random.nextInt(4)) {
            case 0 -> Condition.ALL;
            case 1 -> new Condition("n >= :bound", Map.of("bound", bound), document -> document.n() >= bound);
            default -> kindCondition();
        };
    }

    /** Subscriptions that a sender can serve without a scan: by a few ids, and by an index on {@code kind}. */
    List<Condition> narrowFilters() {
        return List.of(Condition.idIn(List.of(id(), id(), id())), kindCondition());
    }

    private Condition kindCondition() {
        int kind = random.nextInt(KINDS);
        return random.nextBoolean()
                ? new Condition("kind = " + kind, Map.of(), document -> document.kind() == kind)
                : new Condition("kind > " + kind, Map.of(), document -> document.kind() > kind);
    }

    private Condition condition() {
        int low = random.nextInt(NUMBERS);
        int high = low + logUniform(1, NUMBERS);
        Condition range = new Condition(
                "n >= :low AND n < :high",
                Map.of("low", low, "high", high),
                document -> document.n() >= low && document.n() < high);
        String label = label();
        return switch (random.nextInt(10)) {
            case 0 -> Condition.ALL;
            case 1 -> idIs(id());
            case 2 ->
                Condition.idIn(
                        Stream.generate(this::id).limit(logUniform(1, ids)).toList());
            case 3 -> kindCondition();
            case 4 -> range;
            case 5 -> kindCondition().and(range);
            case 6 -> new Condition("label IS MISSING", Map.of(), document -> document.label() == null);
            case 7 ->
                new Condition("label = :label", Map.of("label", label), document -> label.equals(document.label()));
            default ->
                new Condition(
                        "label > :label",
                        Map.of("label", label),
                        document -> document.label() != null && document.label().compareTo(label) > 0);
        };
    }

    private static Condition idIs(String id) {
        return new Condition(
                "_id = :id", Map.of("id", id), document -> document.id().equals(id));
    }

    private Assignment assignment() {
        int kind = random.nextInt(KINDS);
        String label = label();
        return switch (random.nextInt(5)) {
            case 0 -> new Assignment("SET kind = " + kind, Map.of(), document -> document.withKind(kind));
            case 1 -> new Assignment("SET label = :new", Map.of("new", label), document -> document.withLabel(label));
            case 2 ->
                new Assignment(
                        "SET n = n + 1 UNSET label",
                        Map.of(),
                        document -> document.withN(document.n() + 1).withLabel(null));
            case 3 ->
                new Assignment(
                        "APPLY hits INCREMENT BY 2", Map.of(), document -> document.withHits(document.hits() + 2));
            default -> incrementN();
        };
    }

    private static Assignment incrementN() {
        return new Assignment("SET n = n + 1", Map.of(), document -> document.withN(document.n() + 1));
    }

    private Operation replaceBody() {
        Filler body = body();
        Assignment assignment = new Assignment("SET body = :new", Map.of("new", body), old -> old.withBody(body));
        return Operation.update(collection, assignment, idIs(id()));
    }

    /** Up to {@code count} documents with different ids. */
    private List<Document> documents(int count) {
        Map<String, Document> batch = new LinkedHashMap<>();
        for (int i = 0, bytes = 0; i < count && bytes < BATCH_BYTES; i++) {
            String label = random.nextInt(4) == 0 ? null : label();
            Document document = new Document(id(), random.nextInt(KINDS), random.nextInt(NUMBERS), label, 0, body());
            batch.put(document.id(), document);
            bytes += document.body().length();
        }
        return List.copyOf(batch.values());
    }

    /** Most documents are small, and most bytes are in a few huge ones. */
    private Filler body() {
        int rank = random.nextInt(ids);
        int length;
        if (rank < hugeDocuments) {
            length = random.nextInt(8) == 0 ? BODY_BYTES_MAX : logUniform(300_000, BODY_BYTES_MAX);
        } else if (rank < Math.min(10 * hugeDocuments, 2 * ids / 3)) {
            length = logUniform(2_000, 300_000);
        } else {
            length = logUniform(Filler.LENGTH_MIN, 2_000);
        }
        return new Filler(random.nextInt(), Math.max(Filler.LENGTH_MIN, length / sizeDivisor));
    }

    private String id() {
        return "d" + random.nextInt(ids);
    }

    private String label() {
        return (random.nextInt(3) == 0 ? "" : LONG_PREFIX) + (char) ('a' + random.nextInt(6));
    }

    /** From {@code min} to {@code max}, with each order of magnitude equally likely. */
    private int logUniform(int min, int max) {
        return Math.min(max, (int) (min * Math.pow((max + 1.0) / min, random.nextDouble())));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
