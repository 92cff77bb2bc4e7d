package io.ibid.bench.search;

import io.ibid.bench.BenchmarkFailure;
import java.util.List;
import java.util.Set;

/** A database of entries. The queries of the benchmarks mean the same to {@code MATCH} and to FTS5. */
interface SearchSide extends AutoCloseable {
    /** How many results a search box shows. */
    int TOP = 20;

    /** What a list of results shows of an entry. */
    record Hit(String id, String name) {}

    void insert(List<Entry> entries);

    /** Builds the full-text index on name and description, and returns when it is complete and durable. */
    void index();

    /** Returns all matches, in any order. */
    List<Hit> matches(String query);

    /** Returns the {@link #TOP} best matches, where the name counts twice. */
    List<Hit> best(String query);

    @Override
    void close();

    /** Checks that the hits are {@code limit} distinct ones of the expected, or all if there are fewer. */
    static void check(String query, List<Hit> hits, List<Hit> expected, int limit) {
        int size = Math.min(limit, expected.size());
        if (hits.size() != size
                || Set.copyOf(hits).size() != size
                || !Set.copyOf(expected).containsAll(hits)) {
            throw new BenchmarkFailure("the " + hits.size() + " results of the query " + query + " are not " + size
                    + " of the " + expected.size() + " that FTS5 finds");
        }
    }
}
