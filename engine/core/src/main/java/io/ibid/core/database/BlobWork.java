package io.ibid.core.database;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.UndeliveredSource;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.image.UndeliveredBlobTable.Entry;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.SyncEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The undelivered blobs, as the sync status and the waits for delivery see them. A server's synced commit stops before
 * the commit that added the token of such a blob. Thread-safe.
 */
final class BlobWork implements UndeliveredSource {
    private final SyncEngine sync;
    private final Attachments attachments;
    private final BlobTable table;

    BlobWork(SyncEngine sync, Attachments attachments, BlobTable table) {
        this.sync = sync;
        this.attachments = attachments;
        this.table = table;
    }

    @Override
    public Object stamp(Published now) {
        return List.of(
                now.stamp(),
                sync.deliveries().stamp(),
                new ArrayList<>(attachments.damaged()),
                new ArrayList<>(attachments.tooLargeForServer()));
    }

    @Override
    public List<Undelivered> list(Published now) {
        UndeliveredBlobTable entries = new UndeliveredBlobTable(now.image());
        List<Undelivered> work = new ArrayList<>();
        for (String collection : entries.collections()) {
            if (sync.deliveries().isExpected(collection)) {
                entries.oldest(collection, 0, entry -> !work.add(describe(now, entry)));
            }
        }
        return work;
    }

    private Undelivered describe(Published now, Entry entry) {
        BlobTable.Head head = table.head(entry.id());
        return new Undelivered(
                Undelivered.Kind.CONTENT,
                entry.document(),
                entry.id(),
                !References.of(now.record(entry.document())).contains(entry.id()),
                reason(now, entry),
                entry.author().isEmpty() ? null : entry.author(),
                head == null ? 0 : head.length(),
                HybridClock.milliseconds(entry.version().newest().hlc()),
                /* isCarried= */ false);
    }

    /** Returns why a blob is undelivered. If its token is undelivered too, that is the reason of its document. */
    private String reason(Published now, Entry entry) {
        if (isInCopyOfOtherUser(now, entry)) {
            return Undelivered.OTHER_USER;
        }
        if (isDamaged(entry)) {
            return Undelivered.BLOB_DAMAGED;
        }
        if (attachments.tooLargeForServer().contains(entry.id())) {
            return Undelivered.BLOB_TOO_BIG;
        }
        Record record = now.recordOrRetained(entry.document());
        String refusal = record != null && sync.deliveries().awaitsToken(now.retained(), record, entry)
                ? sync.deliveries().refusal(record)
                : null;
        return Objects.requireNonNullElse(refusal, Undelivered.WAITING);
    }

    private boolean isDamaged(Entry entry) {
        return attachments.damaged().contains(entry.id());
    }

    private static boolean isInCopyOfOtherUser(Published now, Entry entry) {
        return HiddenCopies.references(now.retained().ofOtherUsers(entry.document()))
                .contains(entry.id());
    }

    /**
     * Returns the commit up to which all blobs are delivered. Damaged blobs, and those of earlier users, hold back only
     * their own commits.
     */
    @Override
    public long syncedUpTo(Published now, boolean isServer) {
        UndeliveredBlobTable entries = new UndeliveredBlobTable(now.image());
        long synced = Long.MAX_VALUE;
        for (String collection : isServer ? awaitedCollections(entries) : List.<String>of()) {
            Entry oldest = entries.oldest(collection, 1, holdsBackLaterCommits(now));
            synced = oldest == null ? synced : Math.min(synced, oldest.commit() - 1);
        }
        return synced;
    }

    private Predicate<Entry> holdsBackLaterCommits(Published now) {
        long since = LoginTable.presentSince(now.image());
        LoginTable.User user = LoginTable.present(now.image());
        return entry -> !isDamaged(entry)
                && (entry.commit() > since || (user != null && user.id().equals(entry.author())));
    }

    @Override
    public boolean mayHaveObstacle() {
        return !attachments.damaged().isEmpty()
                || !attachments.tooLargeForServer().isEmpty();
    }

    @Override
    public @Nullable Undelivered obstacle(Published now, long commit) {
        if (!mayHaveObstacle()) {
            return null;
        }
        UndeliveredBlobTable entries = new UndeliveredBlobTable(now.image());
        Predicate<Entry> holdsBackLater = holdsBackLaterCommits(now);
        Predicate<Entry> isObstacle =
                entry -> (isDamaged(entry) || attachments.tooLargeForServer().contains(entry.id()))
                        && (entry.commit() == commit || holdsBackLater.test(entry));
        for (String collection : awaitedCollections(entries)) {
            Entry first = entries.oldest(collection, 1, entry -> entry.commit() > commit || isObstacle.test(entry));
            if (first != null && first.commit() <= commit) {
                return describe(now, first);
            }
        }
        return null;
    }

    @Override
    public boolean holdsBack(Published now, long commit) {
        UndeliveredBlobTable entries = new UndeliveredBlobTable(now.image());
        return commit > 0
                && awaitedCollections(entries).stream()
                        .map(collection -> entries.oldest(collection, commit, any -> true))
                        .anyMatch(entry -> entry != null && entry.commit() == commit);
    }

    private List<String> awaitedCollections(UndeliveredBlobTable entries) {

        return entries.collections().stream()
                .filter(collection -> sync.deliveries().isExpected(collection)
                        && sync.deliveries().endsAt(true, collection))
                .toList();
    }
}
