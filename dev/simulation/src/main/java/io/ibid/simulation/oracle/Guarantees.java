package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.value.Value;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.Rights;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.population.User;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes which guarantees apply to which peer and document, from the actions of the run. It trusts a database only
 * about which subscriptions are complete.
 *
 * <p>Each unit must keep causal order for the subscriptions that the receiver has had from the start, and for each later
 * one that its sender has completed. What a unit may omit opens a gap, which the receiver passes on, and which closes when
 * the document arrives: see {@link Gaps}. So no cause exempts another peer or a later time than it can affect.
 */
public final class Guarantees {
    private final Population population;
    private BiPredicate<Integer, SimulatedQuery> isComplete = (peer, query) -> true;
    private final List<TreeSet<SimulatedQuery>> always = new ArrayList<>();
    private final List<TreeSet<SimulatedQuery>> subscribed = new ArrayList<>();
    private final List<SyncScopes> scopes = new ArrayList<>();
    /** By peer: its users so far. The last one is the current user. */
    private final Map<Integer, List<User>> users = new TreeMap<>();

    private final TreeSet<Integer> peersWithLostUsers = new TreeSet<>();
    private boolean hasLostVersion;
    private final TreeSet<DocumentKey> untraced = new TreeSet<>();
    private final TreeSet<DocumentKey> deleted = new TreeSet<>();
    private final TreeSet<DocumentKey> outlived = new TreeSet<>();
    private final TreeSet<DocumentKey> locked = new TreeSet<>();
    private final Restrictions restrictions;
    private final TreeMap<SimulatedQuery, QueryKey> keys = new TreeMap<>();

    private final TreeSet<String> blindWrites = new TreeSet<>();
    /** By peer: the documents of which it has lost a version with a restore. */
    private final Map<Integer, Set<DocumentKey>> rolledBack = new TreeMap<>();

    private boolean areClocksSteady = true;
    private final TreeSet<String> completed = new TreeSet<>();
    private final TreeSet<String> ownKinds = new TreeSet<>();

    /** The subscriptions that each peer has cancelled at some time. */
    private final List<TreeSet<SimulatedQuery>> everCancelled = new ArrayList<>();

    /** The peers that may show a part of a progressive backfill, until they report all subscriptions as complete. */
    private final BitSet showingInPart = new BitSet();

    private IntConsumer subscriptionListener = peer -> {};

    /** The peers for which some sender has completed the initial subscriptions. */
    private final BitSet settled = new BitSet();

    /** The peers that have added a subscription before they were {@link #settled}, so that it may complete first. */
    private final BitSet subscribedEarly = new BitSet();

    /** By peer: the priority of each query. Empty in a run without priorities. */
    private final Map<Integer, Function<SimulatedQuery, Priority>> priorities = new TreeMap<>();

    /** By peer and sender: the subscriptions whose first backfill has ended. */
    private final Map<Integer, Map<StoreId, Set<SimulatedQuery>>> everComplete = new TreeMap<>();

    public Guarantees(Population population) {
        this.population = population;
        this.restrictions = new Restrictions(population.servers());
        for (SortedSet<SimulatedQuery> queries : population.queries()) {
            always.add(new TreeSet<>(queries));
            subscribed.add(new TreeSet<>(queries));
            everCancelled.add(new TreeSet<>());
            scopes.add(new SyncScopes(new TreeMap<>()));
        }
    }

    /**
     * Declares that the run uses progressive initial sync. While a peer shows a backfill in part, causal order is
     * guaranteed only for the subscriptions that it reports as complete.
     *
     * @param isReportedComplete whether a peer currently reports a subscription as complete
     */
    public void trustCompleteness(BiPredicate<Integer, SimulatedQuery> isReportedComplete) {
        isComplete = isReportedComplete;
    }

    /** Sets the listener that gets each peer whose subscriptions have just changed. */
    void whenSubscriptionsChange(IntConsumer listener) {
        subscriptionListener = listener;
    }

    // ---- actions of the run

    /**
     * Records that the subscription is complete. It must stay in causal order, even if the peer now meets a sender that
     * has yet to backfill it.
     */
    public void completed(int peer, SimulatedQuery query) {
        completed.add(peer + " " + query);
    }

    private boolean isHeldToOrder(int peer, SimulatedQuery query) {
        return !showingInPart.get(peer) || completed.contains(peer + " " + query) || isComplete.test(peer, query);
    }

    /** Records that the peer shows a batch of a progressive backfill. */
    void showsInPart(int peer) {
        showingInPart.set(peer);
    }

    /** Records that no resume token of the peer has an unfinished progressive backfill. */
    void hasNoPartialToken(int peer) {
        if (showingInPart.get(peer) && subscribed(peer).stream().allMatch(query -> isComplete.test(peer, query))) {
            showingInPart.clear(peer);
        }
    }

    public void added(int peer, SimulatedQuery query) {
        subscribed.get(peer).add(query);
        if (!settled.get(peer)) {
            subscribedEarly.set(peer);
        }
        subscriptionListener.accept(peer);
    }

    /** Records the priority that the peer gives each query. */
    public void prioritized(int peer, Function<SubscriptionQuery, Priority> priorities) {
        this.priorities.put(peer, query -> priorities.apply(query.subscription()));
    }

    /**
     * Returns whether a first backfill of the peer may be overtaken: by one of another priority, or by that of a
     * subscription which was added meanwhile.
     */
    boolean mayBeOvertaken(int peer) {
        Function<SimulatedQuery, Priority> priorityOf = priorities.getOrDefault(peer, query -> Priority.NORMAL);
        return subscribedEarly.get(peer)
                || population.queries().get(peer).stream()
                                .map(priorityOf)
                                .distinct()
                                .count()
                        > 1;
    }

    /** Returns the subscriptions for which the sender's unit with this token must have kept causal order. */
    SortedSet<SimulatedQuery> orderedBy(int peer, StoreId sender, @Nullable ResumeToken token) {
        SortedSet<SimulatedQuery> ordered = new TreeSet<>(everCompleteFrom(peer, sender));
        // The unit that has completed a subscription may have been decided before it was cancelled and added again.
        ordered.removeAll(everCancelled.get(peer));
        if (token != null) {
            ordered.addAll(queriesAmong(peer, token.complete()));
        }
        if (!mayBeOvertaken(peer)) {
            ordered.addAll(always.get(peer));
        }
        return ordered;
    }

    /** Returns the subscriptions that the peer has had from the start, and the later ones that some sender has completed. */
    SortedSet<SimulatedQuery> established(int peer) {
        TreeSet<SimulatedQuery> established = new TreeSet<>(always.get(peer));
        everComplete.getOrDefault(peer, Map.of()).values().forEach(established::addAll);
        return established;
    }

    /**
     * Returns whether the peer has a gap if it lacks the document, and only these subscriptions were kept in order. In a
     * tree, nobody relies on a peer for a document outside its subscriptions.
     */
    boolean isLeftOut(int peer, DocumentKey key, SortedSet<SimulatedQuery> ordered) {
        if (isIn(ordered, key)) {
            return false;
        }
        return !population.isShrinking()
                || subscribed(peer).stream()
                        .anyMatch(query -> query.isMutable()
                                ? query.collection().equals(key.collection()) && !ordered.contains(query)
                                : query.covers(key));
    }

    private Set<SimulatedQuery> everCompleteFrom(int peer, StoreId sender) {
        return everComplete
                .computeIfAbsent(peer, first -> new TreeMap<>())
                .computeIfAbsent(sender, first -> new TreeSet<>());
    }

    /** Records that the peer has complete backfills of some subscriptions from one sender. */
    void backfilled(int peer, StoreId sender, Set<SimulatedQuery> complete) {
        everCompleteFrom(peer, sender).addAll(complete);
        if (complete.containsAll(always.get(peer))) {
            settled.set(peer);
        }
    }

    boolean isSettled(int peer) {
        return settled.get(peer);
    }

    /** Records that the peer's folder holds the end of its first backfills, even if it has lost the resume tokens. */
    void settled(int peer) {
        settled.set(peer);
    }

    public void cancelled(int peer, SimulatedQuery query) {
        subscribed.get(peer).remove(query);
        always.get(peer).remove(query);
        everCancelled.get(peer).add(query);
        everComplete.getOrDefault(peer, Map.of()).values().forEach(complete -> complete.remove(query));
        subscriptionListener.accept(peer);
    }

    public void restricted(int peer, SyncScopes to) {
        scopes.set(peer, to);
        restrictions.setScopes(peer, to);
    }

    void loggedIn(int peer, User user) {
        List<User> before = users.computeIfAbsent(peer, first -> new ArrayList<>());
        before.remove(user);
        before.add(user);
        restrictions.setRights(peer, user.rights());
    }

    /** Returns the peer's current user, or the last one after a logout. */
    public User user(int peer) {
        return users.containsKey(peer) ? users.get(peer).getLast() : User.NOBODY;
    }

    boolean isServer(int peer) {
        return population.servers().get(peer);
    }

    boolean hasLogins() {
        return !users.isEmpty();
    }

    private boolean hasEverLacked(int peer, Predicate<Rights> right) {
        return users.containsKey(peer)
                && !users.get(peer).stream().map(User::rights).allMatch(right);
    }

    /** Whether a login has ever kept some peer from writing the document. */
    boolean wasRestricted(DocumentKey key) {
        return !users.isEmpty()
                && users.keySet().stream().anyMatch(peer -> hasEverLacked(peer, rights -> rights.mayWrite(key)));
    }

    /**
     * Whether a login may have taken the document out of this state: the peer has lacked the right to read it, or has
     * evicted it and has had several users.
     */
    boolean mayHaveHidden(int peer, DocumentKey key, Published state) {
        boolean isShared = peersWithLostUsers.contains(peer)
                || users.getOrDefault(peer, List.of()).stream()
                                .map(User::name)
                                .distinct()
                                .count()
                        > 1;
        return hasEverLacked(peer, rights -> rights.mayRead(key))
                || (isShared
                        && (state.wasEvicted(key)
                                || !state.retained().copies(key).isEmpty()));
    }

    /** Records that damage has destroyed both copies of the peer's users, so that its next login is a change of user. */
    public void usersLost(int peer) {
        peersWithLostUsers.add(peer);
    }

    /** Records that some peer has lost a version, by an eviction, a restore or damage. */
    void versionLost() {
        hasLostVersion = true;
    }

    /**
     * Records a local write. A writer that lacked the document, or held a version that its queries did not select, may
     * be behind its sender. So causal order is not checked for it.
     */
    void written(int peer, DocumentKey key, @Nullable Record before, Delta delta) {
        if (before == null || !isSelected(always.get(peer), before)) {
            blindWrites.add(peer + " " + key);
        }
        Dot kind = SimulatedQuery.kindOf(delta.slots());
        if (kind != null && (before == null || !before.vv().covers(kind))) {
            ownKinds.add(peer + " " + key + " " + kind);
        }
    }

    /**
     * Records that the peer's folder was replaced. Only that folder shows whether its first backfill has ended.
     */
    public void restored(int peer) {
        settled.clear(peer);
        everComplete.remove(peer);
        showingInPart.set(peer);
    }

    void rolledBack(int peer, DocumentKey key) {
        rolledBack.computeIfAbsent(peer, first -> new TreeSet<>()).add(key);
    }

    /**
     * Returns whether the sender has lost the document with a restore. It then no longer knows that it once sent the
     * document, and does not send a later version that no query selects.
     */
    private boolean wasRolledBack(int sender, DocumentKey key) {
        return rolledBack.containsKey(sender) && rolledBack.get(sender).contains(key);
    }

    void deleted(DocumentKey key) {
        deleted.add(key);
    }

    /** Records that so much time passes that peers may purge the tombstones of all deletions so far. */
    public void outlived() {
        outlived.addAll(deleted);
        deleted.clear();
    }

    /** Whether peers may have purged the document's tombstone. */
    boolean isOutlived(DocumentKey key) {
        return outlived.contains(key);
    }

    /** Records that a scenario's permissions keep peers from reading or writing the document. */
    public void locked(DocumentKey key) {
        locked.add(key);
    }

    boolean isLocked(DocumentKey key) {
        return locked.contains(key);
    }

    /** Records that the document has lost its tenant field, and that no tombstone's hint has the tenant either. */
    void untraced(DocumentKey key) {
        untraced.add(key);
    }

    /** Records that a clock has jumped. Timestamps then no longer follow the order of the writes. */
    public void timeJumped() {
        areClocksSteady = false;
    }

    /** Whether causal order is guaranteed for all documents at all peers. */
    boolean isAllInOrder() {
        boolean isEqual = always.stream()
                .allMatch(queries ->
                        queries.equals(always.getFirst()) && queries.stream().allMatch(SimulatedQuery::isWhole));
        return areClocksSteady
                && !hasLostVersion
                && locked.isEmpty()
                && outlived.isEmpty()
                && restrictions.isEmpty()
                && untraced.isEmpty()
                && subscribedEarly.isEmpty()
                && priorities.isEmpty()
                && subscribed.stream().flatMap(Collection::stream).noneMatch(SimulatedQuery::isMutable)
                && (population.isShrinking() || isEqual)
                && always.equals(subscribed)
                && always.equals(population.queries());
    }

    // ---- current subscriptions and scopes

    public SortedSet<SimulatedQuery> subscribed(int peer) {
        return subscribed.get(peer);
    }

    public SyncScopes scopes(int peer) {
        return scopes.get(peer);
    }

    // ---- guarantees

    Restrictions restrictions() {
        return restrictions;
    }

    /** Returns the peer's current subscriptions that a resume token names. */
    SortedSet<SimulatedQuery> queriesAmong(int peer, Set<QueryKey> among) {
        SortedSet<SimulatedQuery> queries = new TreeSet<>(subscribed(peer));
        if (!among.contains(QueryKey.EVERYTHING)) {
            queries.removeIf(
                    query -> !among.contains(keys.computeIfAbsent(query, it -> QueryKey.of(it.subscription()))));
        }
        return queries;
    }

    /**
     * Returns whether a scope or a login may have kept the document out of the sender's units up to this token.
     * Withheld documents follow in a backfill, so the token counts only for the subscriptions that it lists as
     * complete.
     */
    boolean mayBeWithheld(int sender, int receiver, DocumentKey key, ResumeToken token) {
        Set<SimulatedQuery> complete = queriesAmong(receiver, token.complete());
        boolean isComplete = established(receiver).stream()
                .filter(query -> query.collection().equals(key.collection()))
                .allMatch(complete::contains);
        return restrictions.mayWithhold(sender, receiver, key, isComplete ? token.commit() : 0);
    }

    /** The subscriptions that the peer has had from the start. */
    SortedSet<SimulatedQuery> always(int peer) {
        return always.get(peer);
    }

    static boolean selectsByKind(SortedSet<SimulatedQuery> queries, String collection) {
        for (SimulatedQuery query : queries) {
            if (query.isMutable() && query.collection().equals(collection)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a subscription selects the document: by its id, by the kind that it has at a sender, or in the receiver's
     * own version.
     */
    static boolean isWanted(SortedSet<SimulatedQuery> queries, DocumentKey key, Value kind, @Nullable Record own) {
        for (SimulatedQuery query : queries) {
            if (query.covers(key) || query.selects(key, kind) || (own != null && query.selects(own))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a resume token or an acknowledgement for these subscriptions covers the sender's version of the
     * document.
     *
     * @param kind the {@code kind} field of the sender's version
     * @param own the receiver's version
     */
    boolean isGuaranteed(
            int sender,
            int receiver,
            long commit,
            SortedSet<SimulatedQuery> queries,
            DocumentKey key,
            Value kind,
            @Nullable Record own) {
        if (restrictions.mayWithhold(sender, receiver, key, commit) || !isUnhindered(key)) {
            return false;
        }
        return isIn(queries, key)
                || queries.stream().anyMatch(query -> query.selects(key, kind))
                || (own != null
                        && isSelected(queries, own)
                        && isKnownToSender(receiver, own)
                        && !wasRolledBack(sender, key));
    }

    /**
     * Returns false if the receiver selects the document only by its own write. A sender that has not seen that write
     * cannot know that the receiver holds the document, or that a query selects it.
     */
    private boolean isKnownToSender(int receiver, Record own) {
        String held = receiver + " " + own.key();
        return !blindWrites.contains(held)
                && !ownKinds.contains(
                        held + " " + SimulatedQuery.kindOf(own.document().slots()));
    }

    /** Whether no scenario has locked the document, and no peer may have purged its tombstone. */
    boolean isUnhindered(DocumentKey key) {
        return !locked.contains(key) && !outlived.contains(key);
    }

    /**
     * Returns whether causal order is guaranteed unless a gap is open: the peer must have each event of this document on
     * which its visible changes depend.
     */
    boolean isInOrder(int peer, DocumentKey key, Predicate<SimulatedQuery> isExcused) {
        return isUnhindered(key)
                && subscribed(peer).stream()
                        .anyMatch(query ->
                                bringsAllOf(query, key) && !isExcused.test(query) && isHeldToOrder(peer, query));
    }

    /**
     * Like {@link #isInOrder}, for a document that the peer selects by its {@code kind} field and did not create
     * itself. Such a peer has only one sender, which subscribes to the whole collection. The guarantee does not apply
     * while the peer itself has set the kind, because the document may have left the query at the sender before that
     * write arrives there.
     */
    boolean isInOrderWhileSelected(int peer, Record record) {
        DocumentKey key = record.key();
        return population.isShrinking()
                && isUnhindered(key)
                && always.get(peer).stream().anyMatch(query -> query.selects(record) && isHeldToOrder(peer, query))
                && isKnownToSender(peer, record);
    }

    /**
     * Returns whether the receiver's subscriptions select the document now. For a query by kind, the receiver's own
     * version decides if there is one, because a document that no longer matches there gets no further updates. A
     * local seed does not decide, since no sender learns of it.
     */
    boolean wants(int receiver, Record has, @Nullable Record gets) {
        return isSelectedByTenant(receiver, has)
                || isSelected(subscribed(receiver), gets == null || gets.isLocalSeed() ? has : gets);
    }

    private boolean isSelectedByTenant(int peer, Record has) {
        return isIn(subscribed(peer), has.key())
                || subscribed(peer).stream().anyMatch(query -> query.selectsByTenant(has));
    }

    /**
     * Returns whether the receiver must end with the sender's version of a document that it {@link #wants}. That is not
     * required if the receiver selects the document by a kind that it has written, and its scope or login withholds
     * that write from the sender.
     */
    boolean isOwed(int sender, int receiver, Record has) {
        DocumentKey key = has.key();
        boolean mayPass = !locked.contains(key)
                && isOpen(sender, receiver, key.collection())
                && user(sender).rights().mayWrite(key);
        return mayPass
                && (isSelectedByTenant(receiver, has)
                        || (isOpen(receiver, sender, key.collection())
                                && user(receiver).rights().mayWrite(key)));
    }

    /**
     * Returns the peers from which every version of the document must reach this one now, over peers that subscribe to
     * all its versions.
     *
     * @param neighbours by peer: the running peers with which it syncs
     */
    BitSet suppliersOf(int peer, DocumentKey key, List<List<Integer>> neighbours) {
        BitSet suppliers = new BitSet();
        if (isUnhindered(key) && !restrictions.appliesNow(key)) {
            addSuppliers(suppliers, peer, key, neighbours);
        }
        return suppliers;
    }

    private void addSuppliers(BitSet suppliers, int peer, DocumentKey key, List<List<Integer>> neighbours) {
        suppliers.set(peer);
        if (isIn(subscribed(peer), key) && user(peer).rights().mayRead(key)) {
            for (int neighbour : neighbours.get(peer)) {
                if (!suppliers.get(neighbour)) {
                    addSuppliers(suppliers, neighbour, key, neighbours);
                }
            }
        }
    }

    /** Whether the sender's scope lets the collection pass to the receiver now. */
    boolean isOpen(int sender, int receiver, String collection) {
        return scopes.get(sender).of(collection).admits(population.servers().get(receiver));
    }

    private static boolean isSelected(SortedSet<SimulatedQuery> queries, Record record) {
        return queries.stream().anyMatch(query -> query.selects(record));
    }

    private boolean isIn(SortedSet<SimulatedQuery> queries, DocumentKey key) {
        for (SimulatedQuery query : queries) {
            if (bringsAllOf(query, key)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the query selects every version of the document. */
    private boolean bringsAllOf(SimulatedQuery query, DocumentKey key) {
        return query.covers(key) && (query.form() != SimulatedQuery.Form.FIELD || !untraced.contains(key));
    }
}
