package io.ibid.core.sync.progress;

import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.value.ByteWriter;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The queries that a resume token covers. Consecutive tokens share one instance, so a unit neither copies, compares nor
 * encodes thousands of subscriptions. Immutable.
 */
@SuppressWarnings({"ReferenceEquality", "JdkObsolete"
}) // the same instance needs no comparison; a token has a SortedSet
public final class CompleteQueries extends AbstractSet<QueryKey> implements SortedSet<QueryKey> {
    private final SortedSet<QueryKey> keys;
    private volatile byte @Nullable [] encoded;

    private CompleteQueries(SortedSet<QueryKey> keys) {
        this.keys = Collections.unmodifiableSortedSet(new TreeSet<>(keys));
    }

    public static CompleteQueries of(SortedSet<QueryKey> keys) {
        return keys instanceof CompleteQueries shared ? shared : new CompleteQueries(keys);
    }

    /** Returns the keys as a token stores them. The caller must not change the array. */
    byte[] encoded() {
        byte[] known = encoded;
        if (known == null) {
            ByteWriter out = new ByteWriter().varint(keys.size());
            keys.forEach(key -> ResumeToken.write(out, key));
            known = out.toByteArray();
            encoded = known;
        }
        return known;
    }

    @Override
    public boolean contains(Object key) {
        return keys.contains(key);
    }

    @Override
    public boolean containsAll(Collection<?> others) {
        return others == this || keys.containsAll(others);
    }

    @Override
    public Iterator<QueryKey> iterator() {
        return keys.iterator();
    }

    @Override
    public int size() {
        return keys.size();
    }

    @Override
    public @Nullable Comparator<? super QueryKey> comparator() {
        return keys.comparator();
    }

    @Override
    public SortedSet<QueryKey> subSet(QueryKey from, QueryKey to) {
        return keys.subSet(from, to);
    }

    @Override
    public SortedSet<QueryKey> headSet(QueryKey to) {
        return keys.headSet(to);
    }

    @Override
    public SortedSet<QueryKey> tailSet(QueryKey from) {
        return keys.tailSet(from);
    }

    @Override
    public QueryKey first() {
        return keys.first();
    }

    @Override
    public QueryKey last() {
        return keys.last();
    }
}
