package io.ibid.bench.side;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Documents;
import io.ibid.bench.Documents.Document;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Plain RocksDB with Ibid's settings, which does only the gets, scans and puts that a statement needs at a minimum.
 * Entries are opaque bytes of the sizes that Ibid writes, and the documents that an index would find are known
 * beforehand. Its checksums are meaningless.
 */
public final class RocksSide implements QuerySide {

    private static final long SMALL_BUFFER_BYTES = 4 << 20;
    private static final long SERVER_BUFFER_BYTES = 64 << 20;
    private static final long BLOCK_BYTES = 8 << 10;
    private static final int INDEXES = 2;
    private static final byte[] CHAIN_TAIL = new byte[4];
    private static final byte[] HEAD = new byte[24];

    private final PutSizes sizes;
    private final boolean hasIndexes;
    private final BloomFilter filter = new BloomFilter(16);
    private final Options options;
    private final WriteOptions durable = new WriteOptions().setSync(true);
    private final RocksDB database;
    private final AtomicLong commits = new AtomicLong();
    private final Map<Integer, List<String>> byQuantity = new TreeMap<>();
    private final TreeMap<Double, byte[]> byPrice = new TreeMap<>();

    /** @param hasIndexes whether each insert writes the entries of both indexes; then only one thread may insert */
    public RocksSide(Path folder, Profile profile, PutSizes sizes, boolean hasIndexes) {
        this.sizes = sizes;
        this.hasIndexes = hasIndexes;
        long bufferBytes = profile == Profile.SMALL ? SMALL_BUFFER_BYTES : SERVER_BUFFER_BYTES;
        options = new Options()
                .setCreateIfMissing(true)
                .setWriteBufferSize(bufferBytes)
                .setTargetFileSizeBase(bufferBytes)
                .setMaxBytesForLevelBase(16 * bufferBytes)
                .setLevel0FileNumCompactionTrigger(2)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setAllowMmapReads(true)
                .setWritableFileMaxBufferSize(2 * SMALL_BUFFER_BYTES)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setNoBlockCache(true)
                        .setBlockSize(BLOCK_BYTES)
                        .setFilterPolicy(filter));
        try {
            Files.createDirectories(folder);
            database = RocksDB.open(options, folder.toString());
        } catch (RocksDBException | IOException cause) {
            throw new BenchmarkFailure("RocksDB cannot open " + folder + ": " + cause.getMessage(), cause);
        }
    }

    /** Writes each document, an entry in the change index, and an entry for each secondary index. */
    @Override
    public void insert(List<Document> documents) {
        long commit = commits.incrementAndGet();
        try (WriteBatch batch = new WriteBatch()) {
            for (Document document : documents) {
                batch.put(sizes.documentKey(document.id()), sizes.documentValue(document.json()));
                batch.put(sizes.changeKey(commit, document.id()), sizes.changeValue());
                if (hasIndexes) {
                    addToIndexes(batch, document);
                }
            }
            write(batch, commit);
        } catch (RocksDBException cause) {
            throw failure(cause);
        }
    }

    private void addToIndexes(WriteBatch batch, Document document) throws RocksDBException {
        Value.Struct fields = document.struct();
        int quantity = (int) (IbidSide.number(fields, "quantity") * 10 + IbidSide.number(fields, "rating"));
        for (int index = 0; index < INDEXES; index++) {
            String key = "X" + index + String.format("%03d", quantity) + document.id();
            batch.put(key.getBytes(StandardCharsets.UTF_8), new byte[0]);
        }
        byQuantity.computeIfAbsent(quantity, unused -> new ArrayList<>()).add(document.id());
        byPrice.put(IbidSide.number(fields, "price"), sizes.documentKey(document.id()));
    }

    private void write(WriteBatch batch, long commit) throws RocksDBException {
        batch.put(
                ByteBuffer.allocate(10)
                        .put((byte) 'H')
                        .put((byte) 0)
                        .putLong(commit)
                        .array(),
                CHAIN_TAIL);
        batch.put("M0".getBytes(StandardCharsets.US_ASCII), HEAD);
        database.write(durable, batch);
    }

    @Override
    public void update(String id, long value) {
        rewrite(List.of(id));
    }

    @Override
    public void delete(List<String> ids) {
        long commit = commits.incrementAndGet();
        try (WriteBatch batch = new WriteBatch()) {
            for (String id : ids) {
                byte[] key = sizes.documentKey(id);
                get(key);
                batch.delete(key);
                batch.delete(sizes.changeKey(commit - 1, id));
                batch.put(sizes.changeKey(commit, id), sizes.changeValue());
            }
            write(batch, commit);
        } catch (RocksDBException cause) {
            throw failure(cause);
        }
    }

    @Override
    public long update(int quantity, int rating, String note) {
        List<String> ids = of(quantity, rating);
        rewrite(ids);
        return ids.size();
    }

    /**
     * Rewrites documents. The key of a document's old entry in the change index is not kept, so any key of that size is
     * used.
     */
    private void rewrite(List<String> ids) {
        long commit = commits.incrementAndGet();
        try (WriteBatch batch = new WriteBatch()) {
            for (String id : ids) {
                byte[] key = sizes.documentKey(id);
                batch.put(key, get(key));
                batch.delete(sizes.changeKey(commit - 1, id));
                batch.put(sizes.changeKey(commit, id), sizes.changeValue());
            }
            write(batch, commit);
        } catch (RocksDBException cause) {
            throw failure(cause);
        }
    }

    @Override
    public int select(String id) {
        get(sizes.documentKey(id));
        return Documents.FIELDS;
    }

    /** Does nothing, because the index entries are written with their documents. */
    @Override
    public void index() {}

    @Override
    public long byId(String id) {
        return get(sizes.documentKey(id)).length;
    }

    private byte[] get(byte[] key) {
        try {
            byte[] value = database.get(key);
            if (value == null) {
                throw new BenchmarkFailure("RocksDB did not find a document");
            }
            return value;
        } catch (RocksDBException cause) {
            throw failure(cause);
        }
    }

    private List<String> of(int quantity, int rating) {
        return byQuantity.getOrDefault(quantity * 10 + rating, List.of());
    }

    @Override
    public long equal(int quantity, int rating) {
        return of(quantity, rating).stream().mapToLong(this::byId).sum();
    }

    private long covered(int quantity, int rating) {
        return scan("X0" + String.format("%03d", quantity * 10 + rating));
    }

    @Override
    public long cheapest(double price) {
        long bytes = 0;
        Map.Entry<Double, byte[]> next = byPrice.ceilingEntry(price);
        for (int i = 0; i < 20 && next != null; i++) {
            bytes += get(next.getValue()).length;
            next = byPrice.higherEntry(next.getKey());
        }
        return bytes;
    }

    @Override
    public long filtered(String city, int zip) {
        return scan("D");
    }

    @Override
    public long grouped() {
        return scan("D");
    }

    /** Each of the documents joins at least itself. */
    @Override
    public long joined(int quantity, int rating) {
        return covered(quantity, rating) + equal(quantity, rating);
    }

    private long scan(String prefix) {
        byte[] from = prefix.getBytes(StandardCharsets.UTF_8);
        byte[] to = from.clone();
        to[to.length - 1]++;
        long bytes = 0;
        try (Slice end = new Slice(to);
                ReadOptions read = new ReadOptions().setIterateUpperBound(end);
                RocksIterator rows = database.newIterator(read)) {
            for (rows.seek(from); rows.isValid(); rows.next()) {
                bytes += rows.key().length + rows.value().length;
            }
            rows.status();
        } catch (RocksDBException cause) {
            throw failure(cause);
        }
        return bytes;
    }

    @Override
    public void checkDurability(int threads) {
        try {
            String fsyncs = database.getMapProperty("rocksdb.dbstats").getOrDefault("db.wal_syncs", "0");
            StoreSide.checkSyncs("RocksDB", commits.get(), Long.parseLong(fsyncs), threads);
        } catch (RocksDBException cause) {
            throw failure(cause);
        }
    }

    /** Flushes and closes. Without the flush, the next open would replay the log. */
    @Override
    public void close() {
        try (FlushOptions flush = new FlushOptions()) {
            database.flush(flush);
        } catch (RocksDBException cause) {
            throw failure(cause);
        } finally {
            database.close();
            durable.close();
            options.close();
            filter.close();
        }
    }

    private static BenchmarkFailure failure(RocksDBException cause) {
        return new BenchmarkFailure("RocksDB failed: " + cause.getMessage(), cause);
    }
}
