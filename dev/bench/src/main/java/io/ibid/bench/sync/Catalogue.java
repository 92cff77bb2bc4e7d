package io.ibid.bench.sync;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Writes a till's catalogue as it is after a year. Each product has about 20 fields, three nested maps and two
 * counters. Three further writers have counted, edited and removed fields, and have given every tenth product a photo.
 * Each writer is one opening of the database, which has its own actor, as another peer would.
 */
final class Catalogue {
    static final String AGED = "products";

    /** The collection with the same values, but inserted at once and as registers. */
    static final String PLAIN = "plain_products";

    static final List<String> INDEXED_FIELDS = List.of("barcode", "category", "price.gross");

    /** A condition that selects all products. */
    static final String CONDITION = "shop = 'north'";

    private static final int BATCH = 1_000;
    private static final int HASH_BYTES = 32;
    private static final String UPDATE = "UPDATE COLLECTION products (stock COUNTER, sold COUNTER, photo ATTACHMENT) ";
    private static final String SALE = "APPLY stock INCREMENT BY -3, sold INCREMENT BY 3 WHERE number % ";
    private static final List<List<String>> EDITS_BY_WRITER = List.of(
            List.of(
                    SALE + "5 > 0",
                    "SET price.net = price.net + 10, price.gross = price.gross + 12 WHERE number % 2 = 0"),
            List.of(
                    SALE + "3 > 0",
                    "UNSET promotion WHERE number % 4 > 0",
                    "SET note = 'ask first' WHERE number % 7 = 0"),
            List.of("SET shelf.aisle = 9 WHERE number % 3 = 0", "SET photo = :photo WHERE number % 10 = 0"));

    private Catalogue() {}

    /** Fills both collections, always with the same products. */
    static void write(DatabaseOptions options, int products) {
        Random random = new Random(42);
        List<Value> documents = new ArrayList<>();
        for (int number = 0; number < products; number++) {
            documents.add(product(number, random));
        }
        try (OpenDatabase database = OpenDatabase.open(options)) {
            insert(database, "COLLECTION products (stock COUNTER, sold COUNTER)", documents);
        }
        Value photo = AttachmentToken.of(AttachmentId.ofContent(new byte[HASH_BYTES], 1), 1, Value.Struct.EMPTY);
        for (List<String> edits : EDITS_BY_WRITER) {
            try (OpenDatabase database = OpenDatabase.open(options)) {
                edits.forEach(edit -> execute(database, UPDATE + edit, "photo", photo));
            }
        }
        try (OpenDatabase database = OpenDatabase.open(options)) {
            insert(database, "COLLECTION " + PLAIN + " (photo REGISTER)", read(database));
        }
    }

    private static Value product(int number, Random random) {
        int net = random.nextInt(5_000);
        return Json.parse(String.format(
                Locale.ROOT,
                """
                {"_id": "%016x%08x", "number": %d, "name": "product %x", "barcode": "400%010d", "shop": "north",
                 "category": "category %d", "unit": "piece", "active": true, "created": %d, "weight": %d,
                 "promotion": "spring", "tags": ["fresh", "tag %d"], "stock": %d, "sold": 0,
                 "price": {"net": %d, "gross": %d, "tax": 0.19},
                 "supplier": {"name": "supplier %d", "code": "S-%d"}, "shelf": {"aisle": %d, "level": %d}}
                """,
                random.nextLong(),
                random.nextInt(),
                number,
                random.nextInt(),
                random.nextInt(Integer.MAX_VALUE),
                random.nextInt(40),
                1_700_000_000_000L + random.nextInt(1 << 30),
                random.nextInt(5_000),
                random.nextInt(20),
                10 + random.nextInt(500),
                net,
                net * 119 / 100,
                random.nextInt(50),
                random.nextInt(100_000),
                random.nextInt(8),
                random.nextInt(5)));
    }

    private static List<Value> read(OpenDatabase database) {
        List<Value> documents = new ArrayList<>();
        try (Execution rows = database.execute(
                "SELECT * FROM products ORDER BY number", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            for (ResultRow row = rows.next(); row != null; row = rows.next()) {
                documents.add(row.value());
            }
        }
        return documents;
    }

    private static void insert(OpenDatabase database, String target, List<Value> documents) {
        for (int from = 0; from < documents.size(); from += BATCH) {
            Value batch = new Value.Array(documents.subList(from, Math.min(from + BATCH, documents.size())));
            execute(database, "INSERT INTO " + target + " DOCUMENTS (:documents)", "documents", batch);
        }
    }

    private static void execute(OpenDatabase database, String statement, String name, Value argument) {
        database.execute(statement, Value.Struct.builder(1).put(name, argument).build(), ExecuteOptions.FLEXIBLE)
                .close();
    }
}
