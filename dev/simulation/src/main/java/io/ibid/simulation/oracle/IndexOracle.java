package io.ibid.simulation.oracle;

import io.ibid.core.query.Statement;
import io.ibid.core.query.data.IndexRows;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.check.Finding;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that indexes agree with the documents, on disk and through queries. Stateless. */
public final class IndexOracle {
    private static final List<String> SEARCHES =
            List.of("tea", "te*", "creme green", "coffee OR team", "tea NOT green", "\"green tea\"", "secret");

    private IndexOracle() {}

    /** Runs the integrity check on the peer's disk. */
    public static void check(SimulatedPeer peer) {
        List<Finding> findings;
        try (Snapshot snapshot = peer.anyDisk().snapshot()) {
            findings = Check.run(snapshot);
        }
        if (!findings.isEmpty()) {
            throw new Violation("I-CHECK", peer.address() + " has on its disk: " + findings.getFirst());
        }
    }

    /** At the end of a run, every index must be built and list each document once. */
    static void checkComplete(SimulatedPeer peer, Published state, List<String> collections) {
        Source source = state.source(ReadSettings.SHOWN);
        for (Value.Struct row : Objects.requireNonNull(source.system("indexes"))) {
            if (!(row.get("state") instanceof Value.Missing)) {
                throw new Violation("I-INDEX", peer.address() + " has an unfinished index in the end: " + row);
            }
        }
        for (String collection : collections) {
            for (IndexShape index : source.indexes().of(collection)) {
                if (index.includeMissing()) {
                    compare(peer, source, index);
                }
            }
        }
        checkSearches(peer, state, collections);
    }

    /** Each finished full-text or array index must give the rows of a scan, with and without husks. */
    public static void checkSearches(SimulatedPeer peer, Published state, List<String> collections) {
        for (String collection : collections) {
            for (IndexShape index : state.source(ReadSettings.SHOWN).indexes().inverted(collection)) {
                for (boolean hideHusks : List.of(false, true)) {
                    Source source = state.source(new ReadSettings(hideHusks));
                    for (String statement : statements(index)) {
                        List<Value.Struct> indexed = rows(source, statement.replace("?", index.name()));
                        List<Value.Struct> scanned = rows(source, statement.replace("?", ""));
                        if (!indexed.equals(scanned)) {
                            throw new Violation(
                                    "I-INDEX",
                                    peer.address() + " finds " + indexed + " through " + index + ", but a scan finds "
                                            + scanned + ": " + statement);
                        }
                    }
                }
            }
        }
    }

    /** Returns statements that the index serves. A question mark stands for its name. */
    private static List<String> statements(IndexShape index) {
        String fields = index.keys().stream()
                .map(key -> String.join(".", key.path().keys()))
                .collect(Collectors.joining(", "));
        String from = " FROM " + index.collection() + " USE INDEX '?' WHERE ";
        if (index.kind() == IndexShape.Kind.ARRAY) {
            return Stream.of("array_contains(%s, 'tea')", "1.0 IN %s", "ANY e IN %s SATISFIES e = 'green' END")
                    .map(condition -> "SELECT _id" + from + condition.formatted(fields) + " ORDER BY _id")
                    .toList();
        }
        return SEARCHES.stream()
                .map(search -> "([" + fields + "], '" + search + "')")
                .map(call -> "SELECT _id" + from + "MATCH" + call + " ORDER BY RANK" + call + " DESC, _id LIMIT 5")
                .toList();
    }

    private static List<Value.Struct> rows(Source source, String text) {
        try (Result result = Statement.prepare(text, StatementOptions.FLEXIBLE)
                .execute(source, Value.Struct.EMPTY, Limits.of(0, Long.MAX_VALUE))) {
            return result.rest().stream().map(ResultRow::value).toList();
        }
    }

    private static void compare(SimulatedPeer peer, Source source, IndexShape index) {
        TreeSet<DocumentId> scanned = new TreeSet<>();
        try (Rows rows = source.scan(index.collection(), Typing.FLEXIBLE)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                scanned.add(row.documentId());
            }
        }
        TreeSet<DocumentId> indexed = new TreeSet<>();
        try (IndexRows rows = source.scanIndex(index, Span.ALL, false, Typing.FLEXIBLE, Limits.of(0, Long.MAX_VALUE))) {
            while (rows.next()) {
                indexed.add(rows.id());
            }
        }
        if (!indexed.equals(scanned)) {
            throw new Violation(
                    "I-INDEX", peer.address() + " finds " + indexed + " through " + index + ", but has " + scanned);
        }
    }
}
