package io.ibid.core.database;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.auth.Permissions;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Erases evicted documents that this device's login may not read from the files, and deletes the blobs of such copies.
 * Stateless.
 */
final class ForbiddenDataErasure {
    /** The tables besides the documents' own that may have held their values or the keys of their maps. */
    private static final List<Byte> TABLES =
            List.of(Keys.INDEX_ENTRIES, HiddenKeys.TABLE, Keys.EVICTED, Keys.PARTS, Keys.PURGED);

    private ForbiddenDataErasure() {}

    /**
     * Visits the evicted documents that the login may not read. The release of a retained copy counts as an eviction
     * too.
     */
    private static void forEachForbidden(Commit commit, Permissions login, Consumer<DocumentKey> action) {
        if (!commit.evicts() || commit.collections().stream().allMatch(login::mayReadAll)) {
            return;
        }
        for (Touch touch : commit.touched()) {
            DocumentKey key = touch.key();
            if (touch.evicted()
                    && DocumentKey.isUserCollection(key.collection())
                    && !login.mayRead(key.collection(), key.id())) {
                action.accept(key);
            }
        }
    }

    /** Discards the blobs of forbidden documents. Runs on the loop when the commit is published. */
    static void discardBlobs(Commit commit, Permissions login, Attachments attachments) {
        forEachForbidden(
                commit,
                login,
                key -> HiddenCopies.references(commit.before().retained().copies(key))
                        .forEach(attachments::discard));
    }

    /**
     * Requests the erasure. Runs under the write lock, so that the request is durable before the commit is
     * acknowledged.
     */
    static void eraseDocuments(Commit commit, Permissions login, Storage storage) {
        SortedSet<String> collections = new TreeSet<>();
        forEachForbidden(commit, login, key -> collections.add(key.collection()));
        if (!collections.isEmpty()) {
            List<byte[]> prefixes = new ArrayList<>();
            collections.forEach(
                    name -> prefixes.add(Keys.documents(commit.after().image().collection(name))));
            TABLES.forEach(table -> prefixes.add(new byte[] {table}));
            storage.erase(prefixes);
        }
    }
}
