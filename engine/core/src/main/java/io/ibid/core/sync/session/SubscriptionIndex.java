package io.ibid.core.sync.session;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.PredicateIndex;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.send.SkippedDocuments;
import io.ibid.core.sync.subscription.Selection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the remote subscriptions that may receive a document, at a cost that follows the hits and not the sessions. A
 * document must meet both the subscription's condition and the remote peer's read rules, so either can be the key. The
 * index takes the one that fewer other subscriptions share. Loop only.
 */
final class SubscriptionIndex {
    /**
     * Subscriptions of one session under one key. Not a record, because comparing by value would scan long lists of
     * criteria.
     */
    private static final class Entry {
        private final Session session;
        private final List<SubscriptionQuery> queries;
        private final @Nullable List<Criterion> criteria;

        Entry(Session session, List<SubscriptionQuery> queries, @Nullable List<Criterion> criteria) {
            this.session = session;
            this.queries = queries;
            this.criteria = criteria;
        }
    }

    /** The subscriptions to one collection. */
    private static final class Subscribers {
        private final String collection;
        private final Map<Typing, PredicateIndex<Entry>> byCondition = new LinkedHashMap<>();
        private final PredicateIndex<Entry> byReadRules = new PredicateIndex<>();
        private int sessions;

        /** A running total of the changed documents. */
        private long changes;

        Subscribers(String collection) {
            this.collection = collection;
        }
    }

    /** The subscriptions of one session to one collection. */
    private static final class Member {
        private final Subscribers subscribers;
        private final boolean selectsAll;
        private final List<Entry> byCondition = new ArrayList<>(1);
        private @Nullable Entry byReadRules;

        /** {@link Subscribers#changes} when the session began to skip commits. */
        private long changesBefore;

        Member(Subscribers subscribers, Session session, List<SubscriptionQuery> queries) {
            this.subscribers = subscribers;
            this.selectsAll = queries.stream().anyMatch(SubscriptionQuery::isUnfiltered);
            subscribers.sessions++;

            List<Criterion> readable = Access.readCriteria(
                    Objects.requireNonNull(session.remote()).permissions(),
                    subscribers.collection,
                    subscribers.byReadRules);
            List<SubscriptionQuery> others = new ArrayList<>();
            for (SubscriptionQuery query : queries) {
                if (!addByCondition(session, query, readable)) {
                    others.add(query);
                }
            }
            if (!others.isEmpty()) {
                byReadRules = new Entry(session, List.copyOf(others), readable);
                subscribers.byReadRules.add(byReadRules, readable);
            }
        }

        /**
         * Returns false, and adds nothing, unless the condition is a better key than the criteria of the read rules.
         */
        private boolean addByCondition(Session session, SubscriptionQuery query, @Nullable List<Criterion> readable) {
            PredicateIndex<Entry> index = subscribers.byCondition.getOrDefault(query.typing(), new PredicateIndex<>());
            List<Criterion> criteria = index.leastShared(query.criteria());
            if (criteria == null
                    || (readable != null
                            && index.entriesSharing(criteria) >= subscribers.byReadRules.entriesSharing(readable))) {
                return false;
            }
            Entry entry = new Entry(session, List.of(query), criteria);
            index.add(entry, criteria);
            subscribers.byCondition.put(query.typing(), index);
            byCondition.add(entry);
            return true;
        }

        void leave() {
            for (Entry entry : byCondition) {
                subscribers.byCondition.computeIfPresent(
                        entry.queries.getFirst().typing(), (typing, index) -> {
                            index.remove(entry, entry.criteria);
                            return index.isEmpty() ? null : index;
                        });
            }
            if (byReadRules != null) {
                subscribers.byReadRules.remove(byReadRules, byReadRules.criteria);
            }
            subscribers.sessions--;
        }

        SkippedDocuments skipped() {
            return new SkippedDocuments(subscribers.collection, subscribers.changes - changesBefore, selectsAll);
        }
    }

    private record Registration(List<SubscriptionQuery> queries, Permissions permissions, List<Member> members) {}

    private final Map<String, Subscribers> byCollection = new TreeMap<>();
    private final Map<Session, Registration> bySession = new LinkedHashMap<>();

    /**
     * Replaces the session's subscriptions, unless they and its rights are the same, and starts to count its {@link #skipped}
     * documents.
     */
    void put(Session session, List<SubscriptionQuery> queries) {
        Registration registration = bySession.get(session);
        Permissions permissions = Objects.requireNonNull(session.remote()).permissions();
        if (registration == null
                || !registration.queries.equals(queries)
                || !registration.permissions.equals(permissions)) {
            remove(session);
            registration = new Registration(queries, permissions, join(session, queries));
            bySession.put(session, registration);
        }
        registration.members.forEach(member -> member.changesBefore = member.subscribers.changes);
    }

    private List<Member> join(Session session, List<SubscriptionQuery> queries) {
        List<Member> members = new ArrayList<>();
        queries.stream()
                .filter(query -> !query.isSystem())
                .collect(groupingBy(SubscriptionQuery::collection, TreeMap::new, toList()))
                .forEach((collection, ofCollection) -> members.add(
                        new Member(byCollection.computeIfAbsent(collection, Subscribers::new), session, ofCollection)));
        return List.copyOf(members);
    }

    void remove(Session session) {
        Registration known = bySession.remove(session);
        if (known == null) {
            return;
        }
        for (Member member : known.members) {
            member.leave();
            if (member.subscribers.sessions == 0) {
                byCollection.remove(member.subscribers.collection);
            }
        }
    }

    private Subscribers subscribersOf(String collection) {
        return Objects.requireNonNull(byCollection.get(collection));
    }

    boolean covers(String collection) {
        return byCollection.containsKey(collection);
    }

    /**
     * Passes on every subscription that selects one of the two versions of a document and may read it, and possibly
     * others. The collection must be {@linkplain #covers covered}.
     */
    void find(
            String collection,
            @Nullable Record before,
            @Nullable Record after,
            BiConsumer<Session, List<SubscriptionQuery>> found) {
        Subscribers subscribers = subscribersOf(collection);
        Consumer<Entry> report = entry -> found.accept(entry.session, entry.queries);
        subscribers.byCondition.forEach((typing, index) -> index.find(row(before, typing), row(after, typing), report));
        if (!subscribers.byReadRules.isEmpty()) {
            // Read rules look only at the id, which both versions share.
            subscribers.byReadRules.find(null, row(after == null ? before : after, Typing.FLEXIBLE), report);
        }
    }

    private static @Nullable Row row(@Nullable Record record, Typing typing) {
        return record == null ? null : Selection.row(record, typing);
    }

    /** Adds to the {@link #skipped} documents of the collection, which must be {@linkplain #covers covered}. */
    void countChanges(String collection, int documents) {
        subscribersOf(collection).changes += documents;
    }

    /** Returns the documents of the session's collections that have changed since {@link #put}. */
    List<SkippedDocuments> skipped(Session session) {
        return Objects.requireNonNull(bySession.get(session)).members.stream()
                .map(Member::skipped)
                .toList();
    }
}
