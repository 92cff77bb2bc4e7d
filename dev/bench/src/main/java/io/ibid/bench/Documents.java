package io.ibid.bench;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Generates orders of 20 fields and about 400 bytes of JSON, with a random string id, strings, numbers, an array and a
 * nested object. The same seed generates the same documents. Confined to one thread.
 */
public final class Documents {

    /** The number of fields of every document, including {@code _id}. */
    public static final int FIELDS = 20;

    /** Declares every field. No index of the benchmarks has a REQUIRED one. */
    public static final String SCHEMA = """
            COLLECTION orders (
              _id STRING, customer STRING REQUIRED, email STRING, note STRING, sku STRING,
              state STRING REQUIRED CHECK (state IN ('new', 'paid', 'packed', 'sent', 'returned')),
              quantity INTEGER, price NUMBER, tax NUMBER, paid BOOLEAN, express BOOLEAN, created INTEGER,
              updated INTEGER, weight INTEGER, rating INTEGER, country STRING, channel STRING, counter INTEGER,
              tags ARRAY OF STRING, address (city STRING, zip INTEGER))""";

    private static final String[] WORDS = {
        "amber", "basil", "cedar", "delta", "ember", "fjord", "grove", "heron", "indigo", "juniper", "kelp", "lotus",
        "maple", "nectar", "onyx", "pebble", "quartz", "raven", "sable", "thistle"
    };
    private static final String[] STATES = {"new", "paid", "packed", "sent", "returned"};
    private static final long FIRST_ORDER_MS = 1_700_000_000_000L;

    private static final long LOADED_SEED = 42;
    private static final int LOADED_BATCH = 1_000;

    private final Random random;

    public Documents(long seed) {
        random = new Random(seed);
    }

    /**
     * One document in the forms that the sides need.
     *
     * @param id a random string, which is also in the field {@code _id}
     * @param struct the whole document
     * @param json the whole document
     */
    public record Document(String id, Value.Struct struct, String json) {}

    /** Fills a store before it is measured, always with the same documents, in batches of at most 1,000. */
    public static void load(int count, Consumer<List<Document>> insert) {
        Documents documents = new Documents(LOADED_SEED);
        for (int left = count; left > 0; left -= LOADED_BATCH) {
            insert.accept(documents.next(Math.min(left, LOADED_BATCH)));
        }
    }

    /** Returns the ids of the documents that {@link #load} inserts. */
    public static List<String> loadedIds(int count) {
        List<String> ids = new ArrayList<>(count);
        load(count, batch -> batch.forEach(document -> ids.add(document.id())));
        return ids;
    }

    /** Returns the next {@code count} documents. */
    public List<Document> next(int count) {
        List<Document> documents = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            documents.add(next());
        }
        return documents;
    }

    private Document next() {
        String id = String.format("%016x%08x", random.nextLong(), random.nextInt());
        Value.Struct struct = Value.Struct.builder(FIELDS)
                .put("_id", Value.of(id))
                .put("customer", Value.of(words(2)))
                .put("email", Value.of(word() + random.nextInt(1000) + "@example.org"))
                .put("state", Value.of(STATES[random.nextInt(STATES.length)]))
                .put("note", Value.of(words(4)))
                .put("sku", Value.of("SKU-" + random.nextInt(100_000)))
                .put("quantity", Value.of(random.nextInt(20)))
                .put("price", Value.of(random.nextInt(100_000) / 100.0))
                .put("tax", Value.of(0.19))
                .put("paid", Value.of(random.nextBoolean()))
                .put("express", Value.of(random.nextBoolean()))
                .put("created", Value.of(FIRST_ORDER_MS + random.nextInt(1 << 30)))
                .put("updated", Value.of(FIRST_ORDER_MS + random.nextInt(1 << 30)))
                .put("weight", Value.of(random.nextInt(5_000)))
                .put("rating", Value.of(random.nextInt(5)))
                .put("country", Value.of(word().substring(0, 2)))
                .put("channel", Value.of(word()))
                .put("counter", Value.of(0))
                .put("tags", new Value.Array(List.of(Value.of(word()), Value.of(word()))))
                .put(
                        "address",
                        Value.Struct.builder(2)
                                .put("city", Value.of(word()))
                                .put("zip", Value.of(random.nextInt(99_999)))
                                .build())
                .build();
        return new Document(id, struct, Json.write(struct));
    }

    private String word() {
        return WORDS[random.nextInt(WORDS.length)];
    }

    private String words(int count) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            text.append(i == 0 ? "" : " ").append(word());
        }
        return text.toString();
    }
}
