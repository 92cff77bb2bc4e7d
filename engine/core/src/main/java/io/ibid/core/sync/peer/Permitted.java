package io.ibid.core.sync.peer;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.query.IdCondition;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The documents to which a remote peer has some right, and the way to find them without a scan. Any thread. */
public final class Permitted {
    private final Predicate<DocumentKey> test;
    private final List<Rules> anyOf;

    /** @param anyOf cover every document that passes the test, except for the small peer info */
    Permitted(Predicate<DocumentKey> test, List<Rules> anyOf) {
        this.test = test;
        this.anyOf = anyOf;
    }

    /** Returns the documents of user collections that the permissions allow reading. */
    public static Permitted readableWith(Permissions permissions) {
        return new Permitted(key -> permissions.mayRead(key.collection(), key.id()), List.of(permissions.read()));
    }

    /** Returns whether the rules may exclude documents of the collection. */
    public boolean restricts(String collection) {
        return !collection.equals(DocumentKey.SMALL_PEER_INFO)
                && anyOf.stream().noneMatch(rules -> rules.coversAll(collection));
    }

    /** Returns how many values of sets the rules of the collection list. */
    public long setValues(String collection) {
        return anyOf.stream().mapToLong(rules -> rules.setValues(collection)).sum();
    }

    public boolean contains(DocumentKey key) {
        return test.test(key);
    }

    /** Returns a lookup that finds at least the permitted documents of the collection; null if it must be scanned. */
    public @Nullable IdLookup lookup(Published snapshot, String collection) {
        if (!restricts(collection)) {
            return null;
        }
        List<IdCondition> conditions = new ArrayList<>();
        anyOf.forEach(rules -> conditions.addAll(rules.queries(collection)));
        return IdLookup.of(snapshot, collection, conditions);
    }

    /** Like {@link #lookup}, but also returns null for a collection that is cheap to scan, and for sets too large to sort on the loop. */
    public @Nullable IdLookup lookupIfLarge(Published snapshot, String collection) {
        long documents = snapshot.source(ReadSettings.SHOWN).count(collection);
        return SyncThreshold.INDEXED_BACKFILL_DOCUMENTS.isExceededBy(documents)
                        && !SyncThreshold.SHORTLIST_DOCUMENTS.isExceededBy(setValues(collection))
                ? lookup(snapshot, collection)
                : null;
    }
}
