package io.ibid.postgres.pull;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PULL_MEMORY_BYTES;
import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PULL_ROWS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.store.PreparedUpdate;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.server.http.Spool;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rows that wait for one commit. Of several versions of a row in memory, only the last is kept. What exceeds the
 * memory goes into a temporary file, so the write lock is never held while PostgreSQL is still sending. A row in
 * that file may have a {@link PreparedUpdate}, which shortens the time for which its commit holds the lock.
 */
final class PulledRows implements AutoCloseable {
    private static final int SPOOL_BUFFER_BYTES = 64 << 10;
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private static final int KEY_HASH_BITS = 24;

    private record Key(String collection, Value id) {}

    private final OpenDatabase database;
    private final Map<String, Table> tables = new HashMap<>();
    private final Map<Key, RowImage> inMemory = new LinkedHashMap<>();
    private final Map<Key, Value.Struct> deletedDocuments = new HashMap<>();

    /** The hashes of the keys in the file. A document's later versions follow a write that no snapshot has. */
    private final BitSet spooledKeys = new BitSet(0);

    private long memoryBytes;
    private @Nullable Spool spool;
    private long spooled;
    private long added;

    PulledRows(OpenDatabase database) {
        this.database = database;
    }

    /** Returns how many versions were added. */
    long count() {
        return added;
    }

    boolean isFull() {
        return CONNECTOR_PULL_ROWS.isReachedBy(added) || spool != null;
    }

    void add(Table table, RowImage row) {
        tables.put(table.collection(), table);
        inMemory.merge(new Key(table.collection(), row.id()), row, PulledRows::combined);
        added++;
        memoryBytes += ENTRY_OVERHEAD_BYTES + (row.fields() == null ? 0 : Cbor.length(row.fields()));
        if (CONNECTOR_PULL_MEMORY_BYTES.isExceededBy(memoryBytes)) {
            spill();
        }
    }

    /** Returns the last version of a row, or null if that is deleted or not in memory. */
    Value.@Nullable Struct fieldsInMemory(Table table, Value id) {
        RowImage row = inMemory.get(new Key(table.collection(), id));
        return row == null ? null : row.fields();
    }

    /** Returns the later version of a row, with the earlier one's values for the columns that it lacks. */
    private static RowImage combined(RowImage earlier, RowImage later) {
        Value.Struct old = earlier.fields();
        Value.Struct fields = later.fields();
        return old == null || fields == null ? later : new RowImage(later.id(), ColumnValues.withAll(old, fields));
    }

    /**
     * Gives a document whose deletion is undone its fields without a column back. Each version of the row gets them,
     * since the first one creates the document.
     */
    void restoreFields(Table table, Value id, Value.Struct deleted) {
        deletedDocuments.put(new Key(table.collection(), id), deleted);
    }

    private RowImage withRestoredFields(Table table, RowImage row) {
        Value.Struct deleted = deletedDocuments.get(new Key(table.collection(), row.id()));
        Value.Struct fields = row.fields();
        if (deleted == null || fields == null) {
            return row;
        }
        for (int i = 0; i < deleted.size(); i++) {
            if (fields.indexOf(deleted.name(i)) < 0) {
                fields = fields.with(deleted.name(i), deleted.value(i));
            }
        }
        return new RowImage(row.id(), fields);
    }

    private void spill() {
        if (spool == null) {
            spool = new Spool(
                    database.directory(), SPOOL_BUFFER_BYTES, database.cipher().encrypts());
        }
        Spool file = spool;
        spooled += database.feeds().readPublished(published -> {
            inMemory.forEach((key, row) -> {
                PreparedUpdate update = prepare(published.image(), key, row);
                ByteWriter out = new ByteWriter(256).text(key.collection());
                Cbor.write(out, key.id());
                out.u8(update == null ? 0 : 1);
                if (update != null) {
                    update.writeTo(out);
                }
                Cbor.write(out, Objects.requireNonNullElse(row.fields(), Value.NULL));
                file.write(ByteBuffer.allocate(Integer.BYTES).putInt(out.size()).array());
                file.write(out.toByteArray());
            });
            return inMemory.size();
        });
        inMemory.clear();
        memoryBytes = 0;
    }

    private @Nullable PreparedUpdate prepare(Image image, Key key, RowImage row) {
        int hash = (key.hashCode() * 0x9e3779b9) >>> (Integer.SIZE - KEY_HASH_BITS);
        boolean isFirst = !spooledKeys.get(hash);
        spooledKeys.set(hash);
        Value.Struct fields = row.fields();
        if (!isFirst || fields == null) {
            return null;
        }
        DocumentId id;
        try {
            id = DocumentId.of(key.id());
        } catch (IbidException invalid) {
            return null; // the commit lists the row
        }
        return PreparedUpdate.of(image, table(key.collection()), new DocumentKey(key.collection(), id), fields);
    }

    /**
     * Passes on the rows, each document's in their order.
     *
     * @param shortcut gets a row's prepared update first, and returns whether that has made the row needless
     */
    void forEach(Predicate<PreparedUpdate> shortcut, BiConsumer<Table, RowImage> action) {
        BiConsumer<Table, RowImage> reader = (table, row) -> action.accept(table, withRestoredFields(table, row));
        if (spool != null) {
            Decoder decoder = new Decoder(shortcut, reader);
            try {
                spool.sendTo(decoder);
            } catch (IOException e) {
                throw new IbidException(ErrorCode.STORE_BACKEND, "cannot read back the pulled rows: " + e, e);
            }
            if (decoder.rows != spooled) {
                throw new IbidException(ErrorCode.STORE_BACKEND, "the pulled rows were discarded during their commit");
            }
        }
        inMemory.forEach((key, row) -> reader.accept(table(key.collection()), row));
    }

    private Table table(String collection) {
        return Objects.requireNonNull(tables.get(collection));
    }

    @Override
    public void close() {
        if (spool != null) {
            spool.close();
        }
    }

    /** Splits the spool's bytes into rows, each of which follows its length. */
    private final class Decoder extends OutputStream {
        private final Predicate<PreparedUpdate> shortcut;
        private final BiConsumer<Table, RowImage> reader;
        private ByteBuffer part = ByteBuffer.allocate(Integer.BYTES);
        private boolean isLength = true;
        private long rows;

        Decoder(Predicate<PreparedUpdate> shortcut, BiConsumer<Table, RowImage> reader) {
            this.shortcut = shortcut;
            this.reader = reader;
        }

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            for (int at = offset; at < offset + length; ) {
                int count = Math.min(part.remaining(), offset + length - at);
                part.put(bytes, at, count);
                at += count;
                if (!part.hasRemaining()) {
                    finishPart();
                }
            }
        }

        @SuppressWarnings("ByteBufferBackingArray") // the buffer is allocated here, and full
        private void finishPart() {
            if (!isLength) {
                ByteReader in = new ByteReader(part.array());
                Table table = table(in.text());
                Value id = Cbor.read(in);
                boolean isApplied = in.u8() == 1
                        && shortcut.test(
                                PreparedUpdate.read(new DocumentKey(table.collection(), DocumentId.of(id)), in));
                if (!isApplied) {
                    reader.accept(
                            table, new RowImage(id, Cbor.read(in) instanceof Value.Struct fields ? fields : null));
                }
                rows++;
            }
            part = ByteBuffer.allocate(isLength ? part.getInt(0) : Integer.BYTES);
            isLength = !isLength;
        }
    }
}
