package io.ibid.testbed;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testbed.Reply.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Writes that reveal whether each of them was lost, repeated, or applied although it was refused. Each write increments
 * two counters of a document: one that no other write touches, and the document's {@code total}. Thread-safe.
 */
public final class Increments {
    private static final int WRITES_PER_DOCUMENT = 32;

    private final String collection;
    private final AtomicLong next = new AtomicLong();
    private final Set<Long> documents = ConcurrentHashMap.newKeySet();
    private final Map<Long, Outcome> outcomes = new ConcurrentHashMap<>();

    /** @param collection in the main database, and empty */
    public Increments(String collection) {
        this.collection = collection;
    }

    /** Sends one increment, after creating its document if necessary. */
    public Reply write(IbidProcess server) {
        long write = next.getAndIncrement();
        long id = write / WRITES_PER_DOCUMENT;
        Value.Struct arguments = Value.Struct.builder().put("id", Value.of(id)).build();
        if (!documents.contains(id)) {
            String insert = "INSERT INTO " + collection + " DOCUMENTS ({'_id': :id}) ON ID CONFLICT DO NOTHING";
            Reply inserted = server.execute(LocalCluster.MAIN_DATABASE, insert, arguments);
            if (!inserted.isAcknowledged()) {
                return inserted;
            }
            documents.add(id);
        }
        String update = "UPDATE " + collection + " APPLY " + counter(write)
                + " INCREMENT BY 1, total INCREMENT BY 1 WHERE _id = :id";
        Reply reply = server.execute(LocalCluster.MAIN_DATABASE, update, arguments);
        outcomes.put(write, reply.outcome());
        return reply;
    }

    /** Returns the number of increments that had this outcome so far. */
    public long count(Outcome outcome) {
        return outcomes.values().stream().filter(outcome::equals).count();
    }

    /** Reads all documents. */
    public Reply read(IbidProcess server) {
        return server.execute("SELECT * FROM " + collection);
    }

    /** Describes each write that contradicts the stored documents. No write may be in flight. */
    public List<String> violations(List<Value.Struct> stored) {
        List<String> violations = new ArrayList<>();
        Map<Long, Value.Struct> byId = new HashMap<>();
        for (Value.Struct document : stored) {
            byId.put(Fields.number(document, "_id"), document);
            long sum = IntStream.range(0, WRITES_PER_DOCUMENT)
                    .mapToLong(write -> Fields.number(document, counter(write)))
                    .sum();
            if (sum != Fields.number(document, "total")) {
                violations.add("a write was applied in part: " + Json.write(document));
            }
        }
        outcomes.forEach((write, outcome) -> {
            long applied =
                    Fields.number(byId.getOrDefault(write / WRITES_PER_DOCUMENT, Value.Struct.EMPTY), counter(write));
            if (!isPossible(outcome, applied)) {
                violations.add("write " + write + " was " + outcome + ", and applied " + applied + " times");
            }
        });
        return violations;
    }

    static boolean isPossible(Outcome outcome, long applied) {
        return switch (outcome) {
            case ACKNOWLEDGED -> applied == 1;
            case REFUSED, REJECTED -> applied == 0;
            case UNKNOWN -> applied == 0 || applied == 1;
        };
    }

    private static String counter(long write) {
        return "write" + write % WRITES_PER_DOCUMENT;
    }
}
