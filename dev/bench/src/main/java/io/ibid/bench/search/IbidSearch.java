package io.ibid.bench.search;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.StoreVariant;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Ibid on the sorted files, which devices run. */
final class IbidSearch implements SearchSide {
    private static final int BATCH = 1_000;
    private static final String MATCHES = "SELECT _id, name FROM entries WHERE MATCH([name, description], :value)";
    private static final String BEST =
            MATCHES + " ORDER BY RANK([name, description], :value, [2, 1]) DESC, _id LIMIT " + TOP;

    private final OpenDatabase database;

    IbidSearch(Path folder) {
        database = OpenDatabase.open(StoreVariant.SORTED.chosenIn(DatabaseOptions.peer(folder, "bench")));
    }

    @Override
    public void insert(List<Entry> entries) {
        for (int from = 0; from < entries.size(); from += BATCH) {
            List<Entry> batch = entries.subList(from, Math.min(from + BATCH, entries.size()));
            execute(
                            "INSERT INTO entries DOCUMENTS (:value)",
                            new Value.Array(batch.stream().map(Entry::document).toList()))
                    .close();
        }
    }

    @Override
    public void index() {
        database.execute(
                        "CREATE FULLTEXT INDEX by_words ON entries (name, description)",
                        Value.Struct.EMPTY,
                        ExecuteOptions.FLEXIBLE)
                .close();
        try (Execution complete = execute(
                "SELECT _id FROM system:indexes WHERE `collection` = :value AND state IS MISSING",
                Value.of("entries"))) {
            if (complete.next() == null) {
                throw new BenchmarkFailure("CREATE FULLTEXT INDEX has returned before the index was complete");
            }
        }
    }

    @Override
    public List<Hit> matches(String query) {
        return hits(MATCHES, query);
    }

    @Override
    public List<Hit> best(String query) {
        return hits(BEST, query);
    }

    private List<Hit> hits(String statement, String query) {
        List<Hit> hits = new ArrayList<>();
        try (Execution execution = execute(statement, Value.of(query))) {
            for (ResultRow row = execution.next(); row != null; row = execution.next()) {
                hits.add(hit(row.value()));
            }
        }
        return hits;
    }

    static Hit hit(Value row) {
        if (row instanceof Value.Struct fields
                && fields.get("_id") instanceof Value.Text(String id)
                && fields.get("name") instanceof Value.Text(String name)) {
            return new Hit(id, name);
        }
        throw new BenchmarkFailure("Ibid returned the row " + row + " without an id or a name");
    }

    private Execution execute(String statement, Value value) {
        return database.execute(
                statement, Value.Struct.builder(1).put("value", value).build(), ExecuteOptions.FLEXIBLE);
    }

    @Override
    public void close() {
        database.close();
    }
}
