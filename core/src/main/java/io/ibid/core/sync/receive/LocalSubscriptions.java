package io.ibid.core.sync.receive;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.peer.ResumeToken;
import io.ibid.core.sync.shared.QueryTable;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The numbers that our queries have in one session, and which revisions of the set held them. Loop only. */
final class LocalSubscriptions {
    private final boolean takesEverything;
    /** Those of the current revision, and of earlier ones that a CUT to come may speak of; in the order of their numbers. */
    private List<Own> all = List.of();

    private long revision;
    private long lastId;

    /** One query, from the revision that added it up to the one that removed it. */
    private static final class Own {
        final long id;
        final QueryKey key;
        /** Null: everything. */
        final @Nullable SubscriptionQuery query;

        final long from;
        /** The partner was told where it once stood. */
        final boolean wasParked;

        long until = Long.MAX_VALUE;

        Own(long id, QueryKey key, @Nullable SubscriptionQuery query, long from, boolean wasParked) {
            this.id = id;
            this.key = key;
            this.query = query;
            this.from = from;
            this.wasParked = wasParked;
        }

        boolean isWanted() {
            return until == Long.MAX_VALUE;
        }
    }

    LocalSubscriptions(boolean takesEverything) {
        this.takesEverything = takesEverything;
    }

    long revision() {
        return revision;
    }

    /** What is wanted now. */
    SortedSet<QueryKey> keys(List<SubscriptionQuery> wanted) {
        SortedSet<QueryKey> keys = new TreeSet<>();
        wanted.forEach(query -> keys.add(QueryKey.of(query)));
        if (takesEverything) {
            keys.add(QueryKey.EVERYTHING);
        }
        return keys;
    }

    /**
     * The messages that bring the remote peer from the previous set of queries to this one, with the token's position for each new query.
     * Each message is one revision and fits into a frame. There is none when nothing has changed, except at the start of a session.
     */
    List<Message.Subs> update(List<SubscriptionQuery> wanted, @Nullable ResumeToken token) {
        SortedMap<QueryKey, @Nullable SubscriptionQuery> missing = new TreeMap<>();
        wanted.forEach(query -> missing.put(QueryKey.of(query), query));
        if (takesEverything) {
            missing.put(QueryKey.EVERYTHING, null);
        }

        List<Long> removed = new ArrayList<>();
        for (Own own : wanted()) {
            if (missing.containsKey(own.key)) {
                missing.remove(own.key);
            } else {
                own.until = revision + 1;
                removed.add(own.id);
            }
        }
        List<Message.Subs> messages = new ArrayList<>();
        while (revision == 0 || !missing.isEmpty() || !removed.isEmpty()) {
            revision++;
            messages.add(new Message.Subs(revision, addSome(missing, token), removed));
            removed = List.of();
        }
        return messages;
    }

    /** Takes as many of the missing queries into the current revision as one message holds. */
    private List<Message.Query> addSome(
            SortedMap<QueryKey, @Nullable SubscriptionQuery> missing, @Nullable ResumeToken token) {
        List<Message.Query> added = new ArrayList<>();
        ListBudget budget = new ListBudget();
        while (!missing.isEmpty()) {
            QueryKey key = missing.firstKey();
            SubscriptionQuery query = missing.get(key);
            if (!budget.takes(query == null ? 0 : query.sizeBytes())) {
                break;
            }
            missing.remove(key);
            added.add(add(key, query, revision, token));
        }
        return added;
    }

    private Message.Query add(QueryKey key, @Nullable SubscriptionQuery query, long from, @Nullable ResumeToken token) {
        long id = key.isEverything() ? Message.Query.EVERYTHING : ++lastId;
        ResumeToken.Mark mark = token == null ? null : token.parked().get(key);
        List<Own> more = new ArrayList<>(all);
        more.add(key.isEverything() ? 0 : more.size(), new Own(id, key, query, from, mark != null));
        all = List.copyOf(more);
        return new Message.Query(
                id,
                query == null ? key.text() : query.canonicalText(),
                query == null ? key.arguments() : query.arguments(),
                mark == null ? Message.Place.NONE : new Message.Place(mark.commit(), mark.chain(), mark.tag()));
    }

    private List<Own> wanted() {
        return all.stream().filter(Own::isWanted).toList();
    }

    /** Those of the queries that the partner was asked for. */
    List<SubscriptionQuery> askedOf(List<SubscriptionQuery> some) {
        SortedSet<QueryKey> asked = of(revision, Collections.emptySortedSet());
        return some.stream().filter(query -> asked.contains(QueryKey.of(query))).toList();
    }

    /** The numbers of those of the queries that are wanted. */
    List<Long> idsOf(SortedSet<QueryKey> keys) {
        return wanted().stream()
                .filter(own -> keys.contains(own.key))
                .map(own -> own.id)
                .toList();
    }

    /** Those of the numbered queries that are wanted. */
    SortedSet<QueryKey> keysOf(Collection<Long> ids) {
        SortedSet<QueryKey> keys = new TreeSet<>();
        ids.stream().filter(this::has).forEach(id -> keys.add(own(id).key));
        return keys;
    }

    private @Nullable Own find(long id) {
        return QueryTable.find(all, own -> own.id, id);
    }

    private Own own(long id) {
        Own own = find(id);
        if (own == null) {
            throw new AssertionError("no query " + id);
        }
        return own;
    }

    /** Whether the number is of a query that is wanted. */
    boolean has(long id) {
        Own own = find(id);
        return own != null && own.isWanted();
    }

    /** Whether the number ever was. */
    boolean wasEver(long id) {
        return id == Message.Query.EVERYTHING ? takesEverything : id <= lastId;
    }

    /** Whether it was complete once, before it was cancelled and wanted again. */
    boolean wasParked(long id) {
        Own own = find(id);
        return own != null && own.wasParked;
    }

    /** The wanted query of this number; null: everything. */
    @Nullable
    SubscriptionQuery query(long id) {
        return own(id).query;
    }

    /**
     * The queries that a revision held and that are wanted still: what has come for the others is not taken.
     *
     * @param but the numbers of some that do not count
     */
    SortedSet<QueryKey> of(long someRevision, SortedSet<Long> but) {
        SortedSet<QueryKey> keys = new TreeSet<>();
        all.stream()
                .filter(own -> own.from <= someRevision && own.isWanted() && !but.contains(own.id))
                .forEach(own -> keys.add(own.key));
        return keys;
    }

    /** Our queries on a collection that a CUT to come may speak of, removed ones included. */
    List<SubscriptionQuery> on(String collection) {
        List<SubscriptionQuery> queries = new ArrayList<>();
        for (Own own : all) {
            if (own.query != null && own.query.collection().equals(collection)) {
                queries.add(own.query);
            }
        }
        return queries;
    }

    /** The supplier will not name an older one again. */
    void forgetRevisionsBefore(long someRevision) {
        if (!all.stream().allMatch(Own::isWanted)) {
            all = all.stream().filter(own -> own.until > someRevision).toList();
        }
    }
}
