package io.ibid.peer.rocksdb;

import io.ibid.core.threshold.DiskThreshold;
import io.ibid.peer.engine.Profile;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Logger;
import org.rocksdb.Options;
import org.rocksdb.WALRecoveryMode;

/**
 * RocksDB's options, and the native objects that must live as long as the database. The main choices are:
 *
 * <ul>
 *   <li>SST files are uncompressed and mapped. A row of a scan takes 360 ns, against 1,080 with LZ4 and a block cache.
 *       A block cache alone is a quarter faster while all data fits, and a third slower when it does not.
 *   <li>Memtables are flushed before closing, or the next opening would take 0.5 to 1.6 s instead of 26 ms.
 *   <li>{@code removeOnce} is SingleDelete. A seek over an entry that has moved 200,000 times takes 6 ms instead of
 *       138. Such a key must never be overwritten or plainly deleted, or old values come back.
 *   <li>A failed flush or compaction needs a reopening, unless the disk was only full. RocksDB's Java API cannot
 *       resume, and without paranoid checks it would not halt on corruption either.
 * </ul>
 */
final class Settings implements AutoCloseable {

    /** One false positive in a thousand: an INSERT looks in several files for an id that does not exist. */
    private static final double BLOOM_BITS_PER_KEY = 16;

    /** The share of a memtable's bytes for its own Bloom filter, which serves the same lookups. */
    private static final double MEMORY_BLOOM_SHARE = 0.03;

    /**
     * The write buffer is larger than an SST file of the small profile, so that each file is written at once. Linux
     * then caches it in pages of 2 MB, and a reader of the mapped file has few page faults.
     */
    private static final long FILE_BUFFER_BYTES = 8 << 20;

    private static final long INFO_LOG_BYTES = 1 << 20;

    private final BloomFilter bloomFilter = new BloomFilter(BLOOM_BITS_PER_KEY);
    final Options options;

    final long tableFileBytes;
    final long memtableBytes;

    /** Half a memtable, so that a journal file is free again soon after it is full. */
    final long journalFileBytes;

    /** The size of a memtable's filter, which it has even when it is empty. */
    final long memtableFilterBytes;

    /** Writes without RocksDB's log, because the journal provides durability. */
    final MemtableWrites unlogged = new MemtableWrites();

    private @Nullable Logger noLog;

    Settings(Profile profile) {
        memtableBytes = DiskThreshold.MEMTABLE_BYTES.cap(profile.writeBufferBytes);
        tableFileBytes = DiskThreshold.SST_FILE_BYTES.cap(profile.tableFileBytes);
        memtableFilterBytes = (long) (memtableBytes * MEMORY_BLOOM_SHARE);
        journalFileBytes = Math.min(DiskThreshold.JOURNAL_FILE_BYTES.value(), memtableBytes / 2);
        options = withTextOptions()
                .setCreateIfMissing(true)
                // For folders of versions that used RocksDB's log. The default mode opens after a flipped bit in it and
                // drops every acknowledged batch after it.
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setParanoidChecks(true)
                // Durable data is flushed before closing or is in the journal, and scratch data is not needed.
                .setAvoidFlushDuringShutdown(true)
                // RocksDB resumes by itself after a full disk, but must not retry after other failures.
                .setMaxBgErrorResumeCount(0)
                .setWriteBufferSize(memtableBytes)
                // The memtable's filter answers most lookups that precede an INSERT.
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(MEMORY_BLOOM_SHARE)
                .setMaxWriteBufferNumber(3)
                .setTargetFileSizeBase(tableFileBytes)
                // Up to this size there is one level, so a reader searches only that level and the most recent writes.
                .setMaxBytesForLevelBase(16 * tableFileBytes)
                // An index is built in document order, so its files overlap, and each one that waits in level 0 is one
                // more to merge.
                .setLevel0FileNumCompactionTrigger(2)
                .setMaxBackgroundJobs(profile.backgroundJobs)
                // RocksDB's default of sixteen threads takes longer to start than the files take to open.
                .setMaxFileOpeningThreads(2)
                // Blocks are read in place from mapped files, so there is nothing to decompress and nothing to cache.
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setAllowMmapReads(true)
                .setWritableFileMaxBufferSize(FILE_BUFFER_BYTES)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setNoBlockCache(true)
                        .setBlockSize(profile.blockBytes)
                        .setFilterPolicy(bloomFilter))
                // Deleting files is work for a background thread, not for the thread that happens to close a snapshot.
                .setAvoidUnnecessaryBlockingIO(true)
                // No periodic statistics, which would wake an idle device.
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(2);
    }

    /** Returns options with the settings that RocksDB's Java classes accept only as strings. */
    private static Options withTextOptions() {
        Properties text = new Properties();
        // The memtable remembers for each table where it inserted last, so most keys of a commit need no search.
        text.setProperty("memtable_insert_with_hint_prefix_extractor", "fixed:1");
        // RocksDB would rewrite each file that was merged under a snapshot as soon as that closes, even if nothing in
        // it is dead.
        text.setProperty("bottommost_file_compaction_delay", String.valueOf(Integer.MAX_VALUE));
        try (DBOptions database = new DBOptions().setAllowConcurrentMemtableWrite(false);
                ColumnFamilyOptions family = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(text)) {
            return new Options(database, Objects.requireNonNull(family, "RocksDB does not know " + text));
        }
    }

    /** Turns off RocksDB's info log, which on a full disk would take the space that its manifest needs. */
    void dropInfoLog() {
        noLog = new Logger(InfoLogLevel.HEADER_LEVEL) {
            @Override
            protected void log(InfoLogLevel level, String message) {}
        };
        options.setLogger(noLog);
    }

    @Override
    public void close() {
        unlogged.close();
        options.close();
        if (noLog != null) {
            noLog.close();
        }
        bloomFilter.close();
    }
}
