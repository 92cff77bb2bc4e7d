package io.ibid.postgres.store;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.postgres.store.ConnectorEntries.Kind;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the document of a row by its {@link Table#locator}. Each stored pair has an entry in both directions, so a
 * document has at most one locator, the one with which its row was seen last. An instance collects the changes of one
 * commit, and is confined to the pull's thread, which alone writes these entries.
 */
public final class RowIds {
    private record Key(Kind kind, String collection, Value value) {}

    private final ConnectorEntries keys;

    /** A missing value removes its entry. */
    private final Map<Key, Value> changes = new HashMap<>();

    public RowIds(ConnectorEntries keys) {
        this.keys = keys;
    }

    /** Returns the id of the row that had this locator, or null if no such row has a document. */
    public @Nullable Value find(Image image, Table table, Value locator) {
        Value id = get(image, new Key(Kind.ID_BY_LOCATOR, table.collection(), locator));
        return id instanceof Value.Missing ? null : id;
    }

    /** Notes a row, or its absence. */
    public void record(Image image, Table table, RowImage row) {
        Value locator = row.fields() == null ? Value.MISSING : row.locator();
        if (table.locator().isEmpty() || locator == null) {
            return;
        }
        Key byId = new Key(Kind.LOCATOR_BY_ID, table.collection(), row.id());
        if (!get(image, byId).equals(locator)) {
            removePair(image, byId, Kind.ID_BY_LOCATOR);
            if (row.fields() != null) {
                Key byLocator = new Key(Kind.ID_BY_LOCATOR, table.collection(), locator);
                removePair(image, byLocator, Kind.LOCATOR_BY_ID);
                changes.put(byId, locator);
                changes.put(byLocator, row.id());
            }
        }
    }

    private void removePair(Image image, Key key, Kind inverse) {
        Value other = get(image, key);
        if (!(other instanceof Value.Missing)) {
            changes.put(key, Value.MISSING);
            changes.put(new Key(inverse, key.collection, other), Value.MISSING);
        }
    }

    private Value get(Image image, Key key) {
        Value changed = changes.get(key);
        if (changed != null) {
            return changed;
        }
        ByteReader stored = ConnectorEntries.get(image, encode(key));
        return stored == null ? Value.MISSING : Cbor.read(stored);
    }

    /** Returns the writes, which must be in the batch of the rows' documents. */
    List<SidePut> toSidePuts() {
        return changes.entrySet().stream()
                .map(change -> new SidePut(
                        encode(change.getKey()),
                        change.getValue() instanceof Value.Missing
                                ? null
                                : append(new ByteWriter(48), change.getValue())))
                .toList();
    }

    private byte[] encode(Key key) {
        return append(keys.key(key.kind).text(key.collection), key.value);
    }

    private static byte[] append(ByteWriter out, Value value) {
        Cbor.write(out, value);
        return out.toByteArray();
    }
}
