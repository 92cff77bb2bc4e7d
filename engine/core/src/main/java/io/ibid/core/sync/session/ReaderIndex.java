package io.ibid.core.sync.session;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.PredicateIndex;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.value.Value;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the sessions whose remote peers may read a document, whatever they subscribe to. Evictions need that, since a
 * peer may hold documents that none of its queries selects. A collection is indexed from its first eviction on. Loop only.
 */
final class ReaderIndex {

    /** One session in one collection. Not a record, because comparing by value would scan long lists of criteria. */
    private static final class IndexedReader {
        private final Session session;
        private final @Nullable List<Criterion> criteria;

        IndexedReader(Session session, @Nullable List<Criterion> criteria) {
            this.session = session;
            this.criteria = criteria;
        }
    }

    private static final class CollectionReaders {
        private final PredicateIndex<IndexedReader> index = new PredicateIndex<>();
        private final Map<Session, IndexedReader> bySession = new LinkedHashMap<>();

        void add(String collection, Session session, Permissions permissions) {
            IndexedReader reader = new IndexedReader(session, Access.readCriteria(permissions, collection, index));
            index.add(reader, reader.criteria);
            bySession.put(session, reader);
        }

        void remove(Session session) {
            IndexedReader reader = bySession.remove(session);
            if (reader != null) {
                index.remove(reader, reader.criteria);
            }
        }
    }

    /** With more indexed collections than this, the next commit starts anew. */
    private static final int COLLECTIONS_MAX = 16;

    private final Access access;
    private final Map<Session, Permissions> indexed = new LinkedHashMap<>();
    private final Map<String, CollectionReaders> byCollection = new TreeMap<>();

    ReaderIndex(Access access) {
        this.access = access;
    }

    /** Indexes the present permissions of those sessions that are open. Must precede the searches of each commit. */
    void update(Collection<Session> sessions) {
        if (byCollection.size() > COLLECTIONS_MAX) {
            byCollection.clear();
        }
        for (Session session : sessions) {
            Permissions present = session.isOpen() ? remoteOf(session).presentPermissions() : null;
            if (present != null && !present.equals(indexed.get(session))) {
                remove(session);
                indexed.put(session, present);
                byCollection.forEach((collection, readers) -> readers.add(collection, session, present));
            }
        }
    }

    void remove(Session session) {
        if (indexed.remove(session) != null) {
            byCollection.values().forEach(readers -> readers.remove(session));
        }
    }

    /** Passes each session that may read the document, possibly several times. Returns how many it has tested. */
    int find(DocumentKey key, Consumer<Session> found) {
        Row id = SubscriptionQuery.deletedRow(key.id(), Value.Struct.EMPTY, Typing.FLEXIBLE);
        return byCollection
                .computeIfAbsent(key.collection(), this::indexCollection)
                .index
                .find(null, id, reader -> {
                    RemotePeer remote = remoteOf(reader.session);
                    if (access.mayRead(remote, remote.presentPermissions(), key)) {
                        found.accept(reader.session);
                    }
                });
    }

    private CollectionReaders indexCollection(String collection) {
        CollectionReaders readers = new CollectionReaders();
        indexed.forEach((session, permissions) -> readers.add(collection, session, permissions));
        return readers;
    }

    private static RemotePeer remoteOf(Session session) {
        return Objects.requireNonNull(session.remote());
    }
}
