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

    /** One false positive in a thousand: an INSERT asks several files for an id that does not exist. */
    private static final double BLOOM_BITS_PER_KEY = 16;

    /** Of a memtable's bytes, for the same question asked of what is not in a file yet. */
    private static final double MEMORY_BLOOM_SHARE = 0.03;

    /**
     * More than a SST file of the small profile, so that each is written at once. Linux then keeps it in pages of 2 MB,
     * and whoever reads the mapped file looks for few of them.
     */
    private static final long FILE_BUFFER_BYTES = 8 << 20;

    private static final long INFO_LOG_BYTES = 1 << 20;

    private final BloomFilter bloomFilter = new BloomFilter(BLOOM_BITS_PER_KEY);
    final Options options;

    final long tableFileBytes;
    final long memtableBytes;

    /** Half a memtable, so that a journal file is free again soon after it is full. */
    final long journalFileBytes;

    /** What a memtable takes for its filter, even when it is empty. */
    final long memtableFilterBytes;

    /** Durability is the business of the journal. */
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
                // drops every acknowledged batch behind it.
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setParanoidChecks(true)
                // What is worth keeping is flushed before; the rest is in the journal, or nobody misses it.
                .setAvoidFlushDuringShutdown(true)
                // RocksDB resumes by itself after a full disk, but must not repeat what failed otherwise.
                .setMaxBgErrorResumeCount(0)
                .setWriteBufferSize(memtableBytes)
                // Most looks before an INSERT end here.
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(MEMORY_BLOOM_SHARE)
                .setMaxWriteBufferNumber(3)
                .setTargetFileSizeBase(tableFileBytes)
                // Up to this size there is one level, and a reader has to look into that and what was written last.
                .setMaxBytesForLevelBase(16 * tableFileBytes)
                // An index is built in the order of documents, so each file that waits for more of its kind is one more
                // to merge.
                .setLevel0FileNumCompactionTrigger(2)
                .setMaxBackgroundJobs(profile.backgroundJobs)
                // At opening. RocksDB's sixteen take longer to start than the files take to open.
                .setMaxFileOpeningThreads(2)
                // Blocks are read where they lie in mapped files, so there is nothing to unpack and nothing to cache.
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setAllowMmapReads(true)
                .setWritableFileMaxBufferSize(FILE_BUFFER_BYTES)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setNoBlockCache(true)
                        .setBlockSize(profile.blockBytes)
                        .setFilterPolicy(bloomFilter))
                // Deleting files is work for a background thread, not for whoever happens to close a snapshot.
                .setAvoidUnnecessaryBlockingIO(true)
                // Nothing wakes an idle device.
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(2);
    }

    /** The options that RocksDB's Java classes take only as text. */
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

    /** For a full disk: RocksDB's log would take the space that its manifest needs. */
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
