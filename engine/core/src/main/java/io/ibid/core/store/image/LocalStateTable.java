package io.ibid.core.store.image;

import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The table {@code S}, which holds the local state: values by namespace and name. Stateless. */
public final class LocalStateTable {
    private LocalStateTable() {}

    /** Returns the write of one entry; a null value removes it. */
    public static SidePut put(String namespace, String name, @Nullable Value value) {
        return new SidePut(key(namespace, name), value == null ? null : Cbor.encode(value));
    }

    public static @Nullable Value get(Snapshot snapshot, String namespace, String name) {
        byte[] stored = snapshot.get(key(namespace, name));
        return stored == null ? null : value(stored);
    }

    public static SortedMap<String, Value> list(Snapshot snapshot, String namespace) {
        TreeMap<String, Value> entries = new TreeMap<>();
        forEach(snapshot, namespace, entries::put);
        return entries;
    }

    static void forEach(Snapshot snapshot, String namespace, BiConsumer<String, Value> visitor) {
        byte[] prefix = prefix(namespace).toByteArray();
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                visitor.accept(name(cursor.key()), value(cursor.value()));
            }
        }
    }

    /** Visits the entries from a name on, until the visitor returns false. */
    static void scan(Snapshot snapshot, String namespace, String from, BiPredicate<String, Value> visitor) {
        try (Cursor cursor =
                snapshot.scan(key(namespace, from), Keys.after(prefix(namespace).toByteArray()), false)) {
            boolean continues = true;
            while (continues && cursor.next()) {
                continues = visitor.test(name(cursor.key()), value(cursor.value()));
            }
        }
    }

    public static boolean isEmpty(Snapshot snapshot, String namespace) {
        byte[] prefix = prefix(namespace).toByteArray();
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            return !cursor.next();
        }
    }

    /** Returns the total size of the keys and encoded values, without the {@link SetRows} and the {@link RefusedTable}, which have their own bounds. */
    public static long bytes(Snapshot snapshot) {
        long bytes = 0;
        byte[] table = {Keys.LOCAL_STATE};
        try (Cursor cursor = snapshot.scan(table, Keys.after(table), false)) {
            while (cursor.next()) {
                bytes += SetRows.contains(cursor.key()) || RefusedTable.contains(cursor.key())
                        ? 0
                        : cursor.key().length + afterCommit(cursor.value()).remaining();
            }
        }
        return bytes;
    }

    /** Returns by how much a write changes {@link #bytes}. */
    public static long growth(Snapshot snapshot, SidePut write) {
        byte[] before = snapshot.get(write.key());
        byte[] after = write.value();
        return (after == null ? 0L : write.key().length + after.length)
                - (before == null
                        ? 0L
                        : write.key().length + afterCommit(before).remaining());
    }

    public static boolean isIn(String namespace, byte[] key) {
        byte[] prefix = prefix(namespace).toByteArray();
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** Throws if the entry cannot be decoded. */
    public static void check(byte[] key, byte[] stored) {
        name(key);
        value(stored);
    }

    static ByteWriter prefix(String namespace) {
        return new ByteWriter(64).u8(Keys.LOCAL_STATE).text(namespace);
    }

    private static byte[] key(String namespace, String name) {
        return prefix(namespace).text(name).toByteArray();
    }

    private static String name(byte[] key) {
        ByteReader in = Keys.reader(key);
        in.text();
        String name = in.text();
        in.expectEnd();
        return name;
    }

    private static Value value(byte[] stored) {
        ByteReader in = afterCommit(stored);
        Value value = Cbor.read(in);
        in.expectEnd();
        return value;
    }

    private static ByteReader afterCommit(byte[] stored) {
        ByteReader in = new ByteReader(stored);
        in.varint();
        return in;
    }
}
