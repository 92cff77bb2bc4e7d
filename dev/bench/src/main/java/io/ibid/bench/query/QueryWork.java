package io.ibid.bench.query;

import io.ibid.bench.Documents;
import io.ibid.bench.Documents.Document;
import io.ibid.bench.side.QuerySide;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The work of a side in one slice. Every side gets the same requests, which are prepared before the clock starts.
 *
 * @param unit the unit of the rate
 * @param writes whether each operation waits for the disk
 */
record QueryWork(String unit, boolean writes, Slices slices) {

    private static final int QUANTITIES = 20;

    private static final int RATINGS = 5;
    private static final int PRICES = 90_000;
    private static final int ZIP_BOUND = 10_000;
    private static final String[] CITIES = {"amber", "fjord", "kelp", "quartz", "thistle"};
    private static final String PER_QUERY = "queries/s";
    private static final String PER_DOCUMENT = "docs/s";

    /** Creates the work of a slice. */
    interface Slices {
        Slice of(Random random, int slice);
    }

    /** The work of one slice. */
    interface Slice {
        Done run(QuerySide side);
    }

    /**
     * The result of a slice.
     *
     * @param operations the number of operations, in the work's unit
     * @param checksum must be the same on all sides
     */
    record Done(long operations, long checksum) {}

    /** One request, with its arguments. */
    private interface Request {
        long run(QuerySide side);
    }

    private interface Requests {
        Request next(Random random);
    }

    private static QueryWork reading(int count, Requests requests) {
        return new QueryWork(PER_QUERY, false, (random, slice) -> {
            List<Request> batch = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                batch.add(requests.next(random));
            }
            return side -> {
                long checksum = 0;
                for (Request request : batch) {
                    checksum = checksum * 31 + request.run(side);
                }
                return new Done(count, checksum);
            };
        });
    }

    static QueryWork byId(List<String> ids, int count) {
        return reading(count, random -> {
            String id = ids.get(random.nextInt(ids.size()));
            return side -> side.byId(id);
        });
    }

    static QueryWork equal(int count) {
        return reading(count, random -> {
            int quantity = random.nextInt(QUANTITIES);
            int rating = random.nextInt(RATINGS);
            return side -> side.equal(quantity, rating);
        });
    }

    static QueryWork cheapest(int count) {
        return reading(count, random -> {
            double price = random.nextInt(PRICES) / 100.0;
            return side -> side.cheapest(price);
        });
    }

    static QueryWork filtered(int count) {
        return reading(count, random -> {
            String city = CITIES[random.nextInt(CITIES.length)];
            int zip = ZIP_BOUND + random.nextInt(100);
            return side -> side.filtered(city, zip);
        });
    }

    static QueryWork grouped(int count) {
        return reading(count, random -> QuerySide::grouped);
    }

    static QueryWork joined(int count) {
        return reading(count, random -> {
            int quantity = random.nextInt(QUANTITIES);
            int rating = random.nextInt(RATINGS);
            return side -> side.joined(quantity, rating);
        });
    }

    /** Returns one statement that changes about a hundredth of all documents. */
    static QueryWork update() {
        return new QueryWork(PER_DOCUMENT, true, (random, slice) -> {
            int quantity = random.nextInt(QUANTITIES);
            int rating = random.nextInt(RATINGS);
            String note = "note of slice " + slice;
            return side -> {
                long updated = side.update(quantity, rating, note);
                return new Done(updated, updated);
            };
        });
    }

    /** Returns one statement that inserts {@code count} new documents. */
    static QueryWork insert(int count) {
        return new QueryWork(PER_DOCUMENT, true, (random, slice) -> {
            List<Document> documents = new Documents(1_000 + slice).next(count);
            return side -> {
                side.insert(documents);
                return new Done(count, count);
            };
        });
    }

    /** Fills a side with {@code count} documents, and creates the indexes. */
    static void load(QuerySide side, int count) {
        Documents.load(count, side::insert);
        side.index();
    }
}
