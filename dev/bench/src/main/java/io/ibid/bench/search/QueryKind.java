package io.ibid.bench.search;

import io.ibid.bench.search.SearchSide.Hit;
import java.util.List;

/** The queries of one row. */
enum QueryKind {
    RARE("search/rare-word", 100, "espresso", "cashier", "stewardess", "luggage", "turbulence"),
    COMMON("search/common-word", 1, "water", "small", "person", "used", "having"),
    TWO_WORDS("search/two-words", 20, "green tea", "small tree", "hot water", "red wine", "music played"),
    PREFIX("search/prefix", 3, "bru*", "choc*", "flig*", "tick*", "pass*"),
    PHRASE("search/phrase", 10, "\"green tea\"", "\"credit card\"", "\"small tree\"", "\"body of water\""),
    OR("search/or", 3, "coffee OR tea", "ticket OR receipt", "airport OR runway", "wine OR beer OR juice"),
    NOT("search/not", 3, "tea NOT green", "wine NOT red", "flight NOT air", "water NOT the"),
    RANKED("search/ranked", 2, "tea", "water", "small tree", "choc*", "coffee OR tea");

    private final String row;

    /** How often a slice repeats the queries, so that it takes some milliseconds. */
    private final int repeats;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<String> queries;

    QueryKind(String row, int repeats, String... queries) {
        this.row = row;
        this.repeats = repeats;
        this.queries = List.of(queries);
    }

    String row() {
        return row;
    }

    List<String> queries() {
        return queries;
    }

    /** Checks the side's results against those of FTS5. The two rank differently, so any of the matches may be best. */
    void check(SearchSide side, SearchSide fts5) {
        for (String query : queries) {
            SearchSide.check(
                    query, run(side, query), fts5.matches(query), this == RANKED ? SearchSide.TOP : Integer.MAX_VALUE);
        }
    }

    /** Returns the mean time of a query. */
    double measureMs(SearchSide side) {
        long startNs = System.nanoTime();
        for (int repeat = 0; repeat < repeats; repeat++) {
            queries.forEach(query -> run(side, query));
        }
        return (System.nanoTime() - startNs) / 1e6 / repeats / queries.size();
    }

    private List<Hit> run(SearchSide side, String query) {
        return this == RANKED ? side.best(query) : side.matches(query);
    }
}
