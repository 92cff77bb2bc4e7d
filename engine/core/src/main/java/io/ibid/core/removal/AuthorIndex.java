package io.ibid.core.removal;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.env.PeerKey;
import io.ibid.core.removal.DeviceHistory.KnownStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the device of an actor. Authors are hashes, so the index derives those that each store is likely to use, and
 * keeps 32 bits of each in a hash table with linear probing. Guarded by the write lock.
 */
final class AuthorIndex {
    /** The epochs of a store, from the one before its known epoch on. */
    private static final int EPOCHS = 8;
    /** The author of an epoch, and its first successors. */
    private static final int AUTHORS_PER_EPOCH = 4;

    static final int BYTES_PER_STORE = EPOCHS * AUTHORS_PER_EPOCH * Long.BYTES;

    record DeviceAuthor(PeerKey device, Author author) {}

    private record IndexedStore(PeerKey device, KnownStore store) {}

    private final List<IndexedStore> stores = new ArrayList<>();
    /** Each entry is 0, or an author's fingerprint followed by 1 + the index of its store. At most 3/4 are used. */
    private long[] entries = new long[4 * EPOCHS * AUTHORS_PER_EPOCH];

    void add(PeerKey device, KnownStore store) {
        IndexedStore added = new IndexedStore(device, store);
        stores.add(added);
        if (stores.size() * EPOCHS * AUTHORS_PER_EPOCH > entries.length / 4 * 3) {
            long[] old = entries;
            entries = new long[2 * old.length];
            for (long entry : old) {
                if (entry != 0) {
                    insert(entry);
                }
            }
        }
        for (Author author : authorsOf(added)) {
            insert(author.name().high() << Integer.SIZE | stores.size());
        }
    }

    int size() {
        return stores.size();
    }

    private void insert(long entry) {
        if ((int) entry < 1 || (int) entry > stores.size()) {
            throw new AssertionError("an author names store " + (int) entry + " of " + stores.size());
        }
        int at = wrap(fingerprintOf(entry));
        while (entries[at] != 0) {
            at = wrap(at + 1);
        }
        entries[at] = entry;
    }

    @Nullable
    DeviceAuthor find(Actor actor) {
        int fingerprint = (int) actor.high();
        for (int at = wrap(fingerprint); entries[at] != 0; at = wrap(at + 1)) {
            if (fingerprintOf(entries[at]) != fingerprint) {
                continue;
            }
            IndexedStore candidate = stores.get((int) entries[at] - 1);
            for (Author author : authorsOf(candidate)) {
                if (author.owns(actor)) {
                    return new DeviceAuthor(candidate.device, author);
                }
            }
        }
        return null;
    }

    private static int fingerprintOf(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    private int wrap(int position) {
        return position & (entries.length - 1);
    }

    private static List<Author> authorsOf(IndexedStore indexed) {
        List<Author> authors = new ArrayList<>();
        long first = Math.max(0, indexed.store.epoch() - 1);
        for (long epoch = first; epoch < first + EPOCHS; epoch++) {
            authors.add(Author.derive(indexed.device.bytes(), indexed.store.id().bytes(), epoch));
            for (int i = 1; i < AUTHORS_PER_EPOCH; i++) {
                authors.add(authors.getLast().successor());
            }
        }
        return authors;
    }
}
