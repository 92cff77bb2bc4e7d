package io.ibid.cluster.archive;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.image.CopyHold;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the operations of a write do to a store's {@link Position}. A write is a <em>change</em> if a user would miss it:
 * if it makes a commit, or concerns an attachment, the definition of an index or a feed, or local state such as API keys
 * and the list of databases. Other writes, such as those of every start, make no branch worth asking about.
 */
final class WriteEffect {
    /** The namespace of the local state for the archive's own entries. */
    static final String NAMESPACE = "archive";

    /** These namespaces only record what the archive and the backups have done. */
    private static final List<String> BOOKKEEPING = List.of(NAMESPACE, "backups");

    /** A server writes these entries by itself, at its first start in a new, copied or restored folder. */
    private static final List<byte[]> FIRST_START_MARKS = Stream.of(CopyHold.ENABLED, CopyHold.UPSTREAM_SINCE_MS)
            .map(name ->
                    LocalStateTable.put(CopyHold.NAMESPACE, name, Value.TRUE).key())
            .toList();

    private static final List<byte[]> CHANGED_TABLES =
            List.of(Keys.attachments(Keys.BLOB_HEAD), Keys.meta(Keys.INDEXES), FeedKeys.prefix(FeedKeys.DEFINITION));

    private long commit = Position.UNKNOWN_COMMIT;
    private boolean isChange;

    void add(Batch.Operation operation) {
        if (operation instanceof Batch.Put put) {
            long made = Metadata.commitPointOf(put);
            commit = made > 0 ? Math.max(commit, made) : commit;
        }
        isChange = isChange || isChangedBy(operation.key());
    }

    void countAsChange() {
        isChange = true;
    }

    /** Includes the writes of an opening without the archive, which have brought the store to a commit. */
    void countUnrecorded(long headCommit) {
        commit = Math.max(commit, headCommit);
        isChange = true;
    }

    WriteEffect copy() {
        WriteEffect copy = new WriteEffect();
        copy.commit = commit;
        copy.isChange = isChange;
        return copy;
    }

    private static boolean isChangedBy(byte[] key) {
        if (key.length > 0 && key[0] == Keys.LOCAL_STATE) {
            return FIRST_START_MARKS.stream().noneMatch(mark -> Arrays.equals(key, mark))
                    && BOOKKEEPING.stream().noneMatch(namespace -> LocalStateTable.isIn(namespace, key));
        }
        for (byte[] table : CHANGED_TABLES) {
            if (key.length >= table.length && Arrays.equals(key, 0, table.length, table, 0, table.length)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the newest commit that the write makes, or {@link Position#UNKNOWN_COMMIT}. */
    long commit() {
        return commit;
    }

    Position after(Position before) {
        return new Position(
                before.write() + 1,
                before.changes() + (isChange || commit > before.commit() ? 1 : 0),
                Math.max(commit, before.commit()));
    }
}
