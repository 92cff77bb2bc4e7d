package io.ibid.postgres.store;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import io.ibid.postgres.store.ConnectorEntries.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The index of the {@link UnappliedInsert}s in one state of the store. An entry outlasts its rejection, since a device
 * may still have to deliver the children. Valid as long as its image, and not thread-safe.
 */
public final class UnappliedInserts {
    private final ConnectorEntries keys;
    private final Image image;

    /** Null until it is needed. */
    private @Nullable Set<ReferencedKey> referenced;

    public UnappliedInserts(ConnectorEntries keys, Image image) {
        this.keys = keys;
        this.image = image;
    }

    /** Adds its entries under other keys than the stored ones. */
    public UnappliedInserts(ConnectorEntries keys, Image image, Set<ReferencedKey> referenced) {
        this(keys, image);
        this.referenced = referenced;
    }

    /** Returns the keys under which every waiting or rejected insert is indexed. */
    public Set<ReferencedKey> referencedKeys() {
        if (referenced == null) {
            referenced = new LinkedHashSet<>();
            ByteReader in =
                    ConnectorEntries.get(image, keys.key(Kind.REFERENCED_KEYS).toByteArray());
            while (in != null && in.remaining() > 0) {
                referenced.add(ReferencedKey.read(in));
            }
        }
        return referenced;
    }

    public SidePut storingReferencedKeys() {
        ByteWriter out = new ByteWriter(256);
        referencedKeys().forEach(key -> key.write(out));
        return new SidePut(keys.key(Kind.REFERENCED_KEYS).toByteArray(), out.toByteArray());
    }

    public boolean hasAny(ReferencedKey key) {
        return ConnectorEntries.hasAny(image, prefix(key).toByteArray());
    }

    /** Returns the inserts that have given a key these values, by their sequence numbers. */
    public List<UnappliedInsert> find(ReferencedKey key, List<Value> values) {
        List<UnappliedInsert> found = new ArrayList<>();
        byte[] prefix = prefix(key, values).toByteArray();
        try (Cursor cursor = image.snapshot().scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                found.add(UnappliedInsert.decode(ConnectorEntries.value(cursor.value())));
            }
        }
        found.removeIf(this::hasPassed);
        found.sort(Comparator.comparingLong(UnappliedInsert::sequence));
        return found;
    }

    /** Whether an insert has waited, and was applied since. A rejection replaces its entries. */
    public boolean hasPassed(UnappliedInsert insert) {
        return insert.waits() && image.snapshot().get(keys.key(Kind.WAITING, insert.sequence())) == null;
    }

    /** Returns the entries of an event, which are none unless it is an insert. */
    public List<SidePut> adding(long sequence, ConnectorEvent event, long rejectedCommit, long rejectedHlc) {
        return entryKeys(sequence, event).stream()
                .map(key -> new SidePut(
                        key,
                        UnappliedInsert.of(sequence, event, rejectedCommit, rejectedHlc)
                                .encode()))
                .toList();
    }

    List<SidePut> retrying(long sequence, ConnectorEvent event, long retryHlc) {
        List<SidePut> puts = new ArrayList<>();
        for (byte[] key : entryKeys(sequence, event)) {
            ByteReader in = ConnectorEntries.get(image, key);
            if (in != null) {
                puts.add(new SidePut(
                        key, UnappliedInsert.decode(in).retriedAt(retryHlc).encode()));
            }
        }
        return puts;
    }

    private List<byte[]> entryKeys(long sequence, ConnectorEvent event) {
        List<byte[]> found = new ArrayList<>();
        for (ReferencedKey key : UnappliedInsert.isInsert(event) ? referencedKeys() : Set.<ReferencedKey>of()) {
            List<Value> values = key.collection().equals(event.key().collection()) ? key.valuesIn(event) : null;
            if (values != null) {
                found.add(prefix(key, values)
                        .fixed64(sequence)
                        .bytes(event.key().id().bytes())
                        .toByteArray());
            }
        }
        return found;
    }

    private ByteWriter prefix(ReferencedKey key) {
        return keys.key(Kind.UNAPPLIED_INSERT).fixed64(key.hash(List.of()).getMostSignificantBits());
    }

    private ByteWriter prefix(ReferencedKey key, List<Value> values) {
        UUID hash = key.hash(values);
        return prefix(key).fixed64(hash.getMostSignificantBits()).fixed64(hash.getLeastSignificantBits());
    }
}
