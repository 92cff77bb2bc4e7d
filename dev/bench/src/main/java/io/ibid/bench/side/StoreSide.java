package io.ibid.bench.side;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Documents.Document;
import java.util.List;

/** A store under measurement, open on a folder of its own. Thread-safe. */
public interface StoreSide extends AutoCloseable {

    /** Inserts new documents in one durable transaction. */
    void insert(List<Document> documents);

    /** Sets the field {@code counter} of one document, durably. */
    void update(String id, long value);

    /** Deletes documents in one durable transaction. */
    void delete(List<String> ids);

    /** Reads one document by id and all of its fields; returns how many top-level fields there were. */
    int select(String id);

    /**
     * Checks that every write acknowledged so far is durable.
     *
     * @param threads how many threads wrote at once, and so how many acknowledgements may share an fsync
     * @throws BenchmarkFailure if a write was not durable
     */
    void checkDurability(int threads);

    @Override
    void close();

    /** Checks a store's own count of fsyncs against its count of acknowledged writes. */
    static void checkSyncs(String store, long acknowledged, long syncs, int threads) {
        if (syncs * threads < acknowledged) {
            throw new BenchmarkFailure(store + " acknowledged " + acknowledged + " commits of " + threads
                    + " threads with " + syncs + " fsyncs");
        }
    }
}
