package io.ibid.core.store;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.list.StoredList;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A store whose collection {@code c} has one document with the list {@code items}. Results have single quotes. */
final class ListPeer {
    final TestStore store;
    StatementOptions options;

    /** The warnings of the last transaction. */
    final List<String> warnings = new ArrayList<>();

    ListPeer(int device, String type) {
        this(new TestStore(device), type);
    }

    ListPeer(TestStore store, String type) {
        this.store = store;
        this.options =
                StatementOptions.FLEXIBLE.withSchema(Schemas.parse("COLLECTION c (note STRING, items " + type + ")"));
    }

    /** Returns the same store as a peer without the schema uses it. */
    ListPeer withoutSchema() {
        ListPeer peer = new ListPeer(store, "STRING");
        peer.options = StatementOptions.FLEXIBLE;
        return peer;
    }

    /** Runs statements in one transaction, and returns the first column of their rows. */
    List<Value> run(StatementOptions with, String... statements) {
        List<Value> values = new ArrayList<>();
        warnings.clear();
        store.advanceClock(1);
        store.transact(transaction -> {
            for (String text : statements) {
                try (Result result = Statement.prepare(text, with)
                        .execute(transaction, Value.Struct.EMPTY, Limits.of(0, 64 << 20))) {
                    for (ResultRow row = result.next(); row != null; row = result.next()) {
                        values.add(
                                row.value().isEmpty()
                                        ? Value.MISSING
                                        : row.value().value(0));
                    }
                    result.warnings().forEach(warning -> warnings.add(warning.description()));
                }
            }
        });
        return values;
    }

    String run(String... statements) {
        return shown(run(options, statements));
    }

    /** Runs a statement as a peer without the schema does. */
    String raw(String statement) {
        return shown(run(StatementOptions.FLEXIBLE, statement));
    }

    private static String shown(List<Value> values) {
        return String.join(
                " ",
                values.stream()
                        .map(value -> value.equals(Value.MISSING)
                                ? "MISSING"
                                : Json.write(value).replace('"', '\''))
                        .toList());
    }

    ListPeer insert(String items) {
        run("INSERT INTO c DOCUMENTS ({'_id': 1, 'items': " + items + "})");
        return this;
    }

    /** Stores a list as release 0.6.0 did, which accepted objects without an id. */
    ListPeer insertOldList(String items) {
        Value.Array array = (Value.Array) Json.parse(items.replace('\'', '"'));
        raw("INSERT INTO c DOCUMENTS ({'_id': 1, 'items': " + Json.write(StoredList.mapOf(Path.of("items"), array))
                + "})");
        return this;
    }

    /** Assigns the list, and returns the paths that this writes or removes. */
    List<String> set(String expression) {
        return written("UPDATE c SET items = " + expression);
    }

    List<String> written(String statement) {
        VersionVector before = document().vv();
        run(statement);
        Slots slots = document().extract(new Known.ByVector(before)).slots();
        return IntStream.range(0, slots.size())
                .mapToObj(i -> slots.key(i).path().toString())
                .toList();
    }

    Document document() {
        try (Published state = store.store.published()) {
            return state.record(new DocumentKey("c", DocumentId.of(Value.of(1))))
                    .document();
        }
    }

    String items() {
        return run("SELECT items FROM c");
    }

    /** Returns the ids of the elements, without anything between them. */
    String ids() {
        return run("SELECT ARRAY e._id FOR e IN items END FROM c").replaceAll("\\W", "");
    }

    void syncWith(ListPeer other) {
        TestUnit.pull(store, other.store);
        TestUnit.pull(other.store, store);
    }
}
