package io.ibid.simulation.oracle;

import io.ibid.core.query.data.IndexRows;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Limits;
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

/** Checks that indexes agree with the documents, on disk and through queries. Stateless. */
public final class IndexOracle {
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
