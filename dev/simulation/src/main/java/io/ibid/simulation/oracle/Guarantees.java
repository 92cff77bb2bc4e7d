package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.progress.ResumeToken;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What is guaranteed to whom, computed from what the run has done. Of a database it believes only which subscriptions
 * it calls complete.
 *
 * <p>Causal order holds for a peer on documents that it has wanted from the beginning, when either everybody else has
 * wanted them from the beginning too, or the peers form a tree in which nobody wants or writes what the peer above does
 * not want. Everywhere else only agreement in the end is guaranteed, between neighbours.
 *
 * <p>Evictions, restores, sync scopes and logins exempt single peers for a while: see {@link Gaps} and
 * {@link Restrictions}. A first backfill may be overtaken by a subscription that is made while it runs: then it counts
 * as the later one.
 */
public final class Guarantees {
    private final Population population;
    private BiPredicate<Integer, SimulatedQuery> isComplete = (peer, query) -> true;
    private final List<TreeSet<SimulatedQuery>> always = new ArrayList<>();
    private final List<TreeSet<SimulatedQuery>> subscribed = new ArrayList<>();
    private final List<SyncScopes> scopes = new ArrayList<>();
    /** By peer: its users so far, the present one last. */
    private final Map<Integer, List<User>> users = new TreeMap<>();

    private boolean hasGoneBack;
    private final TreeSet<DocumentKey> untraced = new TreeSet<>();
    private final TreeSet<DocumentKey> deleted = new TreeSet<>();
    private final TreeSet<DocumentKey> outlived = new TreeSet<>();
    private final TreeSet<DocumentKey> locked = new TreeSet<>();
    private final Restrictions restrictions;
    private final TreeMap<SimulatedQuery, QueryKey> keys = new TreeMap<>();

    private final TreeSet<String> blind = new TreeSet<>();
    /** By peer: the documents of which it has lost a version with a restore. */
    private final Map<Integer, Set<DocumentKey>> rolledBack = new TreeMap<>();

    private boolean isTimeKept = true;
    private final TreeSet<String> completed = new TreeSet<>();
    private final TreeSet<String> ownKinds = new TreeSet<>();
    private final TreeMap<DocumentKey, Boolean> wantedByAll = new TreeMap<>();

    /**
     * Peers that have had their first subscriptions completed by some sender, and those that subscribed to more before
     * that.
     */
    private final BitSet settled = new BitSet();

    private final BitSet hasty = new BitSet();
    private final TreeSet<SimulatedQuery> overtaken = new TreeSet<>();

    public Guarantees(Population population) {
        this.population = population;
        this.restrictions = new Restrictions(population.servers());
        for (SortedSet<SimulatedQuery> queries : population.queries()) {
            always.add(new TreeSet<>(queries));
            subscribed.add(new TreeSet<>(queries));
            scopes.add(new SyncScopes(new TreeMap<>()));
        }
    }

    /**
     * Backfills are shown before they have ended in this run: order is guaranteed only for what a peer tells its users
     * to be complete.
     *
     * @param saysIt whether it says so of a subscription now
     */
    public void believe(BiPredicate<Integer, SimulatedQuery> saysIt) {
        isComplete = saysIt;
    }

    // ---- what happens

    /**
     * The subscription is complete, and must stay in order even if the peer now meets a sender that has to complete it
     * first.
     */
    public void completed(int peer, SimulatedQuery query) {
        completed.add(peer + " " + query);
    }

    private boolean isHeldToOrder(int peer, SimulatedQuery query) {
        return completed.contains(peer + " " + query) || isComplete.test(peer, query);
    }

    public void added(int peer, SimulatedQuery query) {
        subscribed.get(peer).add(query);
        if (!settled.get(peer)) {
            hasty.set(peer);
        }
    }

    /** The peer shows what one sender has of some subscriptions, completely or in part. */
    void supplied(int peer, Set<SimulatedQuery> complete, Set<SimulatedQuery> inPart) {
        if (complete.containsAll(always.get(peer))) {
            settled.set(peer);
        } else if (hasty.get(peer)) {
            always.get(peer).stream()
                    .filter(query -> !complete.contains(query) && !inPart.contains(query))
                    .forEach(overtaken::add);
        }
    }

    public void cancelled(int peer, SimulatedQuery query) {
        subscribed.get(peer).remove(query);
        always.get(peer).remove(query);
        wantedByAll.clear();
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

    /** The peer's present user, or the last one after a logout. */
    public User user(int peer) {
        return users.containsKey(peer) ? users.get(peer).getLast() : User.NOBODY;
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
     * Whether the peer's database may remove the document from view by itself, for another user or for narrower rights.
     */
    boolean mayHide(int peer, DocumentKey key) {
        return hasEverLacked(peer, rights -> rights.mayRead(key))
                || (users.containsKey(peer)
                        && users.get(peer).stream().map(User::name).distinct().count() > 1);
    }

    /** Some peer has lost a version, by an eviction or a restore. */
    void wentBack() {
        hasGoneBack = true;
    }

    /**
     * The peer has written a document. Who did not hold it, or only a version that its queries did not select, does not
     * know what others hold.
     */
    void written(int peer, DocumentKey key, @Nullable Record before, Delta delta) {
        if (before == null || !isSelected(always.get(peer), before)) {
            blind.add(peer + " " + key);
        }
        Dot kind = SimulatedQuery.kindOf(delta.slots());
        if (kind != null && (before == null || !before.vv().covers(kind))) {
            ownKinds.add(peer + " " + key + " " + kind);
        }
    }

    /** The peer's folder was replaced. Only the tokens in that folder tell whether its first backfill has ended. */
    public void restored(int peer) {
        settled.clear(peer);
    }

    void rolledBack(int peer, DocumentKey key) {
        rolledBack.computeIfAbsent(peer, first -> new TreeSet<>()).add(key);
    }

    /**
     * A sender that has lost the document with a restore does not know that it once sent it, when a version comes that
     * no query selects.
     */
    private boolean wasRolledBack(int sender, DocumentKey key) {
        return rolledBack.containsKey(sender) && rolledBack.get(sender).contains(key);
    }

    void deleted(DocumentKey key) {
        deleted.add(key);
    }

    /** So much time goes by that nobody has to remember the deletions until now. */
    public void outlived() {
        outlived.addAll(deleted);
        deleted.clear();
    }

    /** Whether peers may have purged the document's tombstone. */
    boolean isOutlived(DocumentKey key) {
        return outlived.contains(key);
    }

    /** A peer lets nobody read the document, nor write it. */
    public void locked(DocumentKey key) {
        locked.add(key);
    }

    boolean isLocked(DocumentKey key) {
        return locked.contains(key);
    }

    /** The document has lost the field that tells its tenant, and no tombstone tells it either. */
    void untraced(DocumentKey key) {
        untraced.add(key);
        wantedByAll.remove(key);
    }

    /** A clock was set. Who writes with a wrong clock does not write in the order of times any more. */
    public void timeJumped() {
        isTimeKept = false;
    }

    /** Whether nobody may ever show anything without what it depends on. */
    boolean isAllInOrder() {
        boolean isEqual = always.stream()
                .allMatch(queries ->
                        queries.equals(always.getFirst()) && queries.stream().allMatch(SimulatedQuery::isWhole));
        return isTimeKept
                && !hasGoneBack
                && locked.isEmpty()
                && outlived.isEmpty()
                && restrictions.isEmpty()
                && untraced.isEmpty()
                && overtaken.isEmpty()
                && subscribed.stream().flatMap(Collection::stream).noneMatch(SimulatedQuery::isMutable)
                && (population.isShrinking() || isEqual)
                && always.equals(subscribed)
                && always.equals(population.queries());
    }

    // ---- what is wanted now

    public SortedSet<SimulatedQuery> subscribed(int peer) {
        return subscribed.get(peer);
    }

    public SyncScopes scopes(int peer) {
        return scopes.get(peer);
    }

    // ---- what is guaranteed

    Restrictions restrictions() {
        return restrictions;
    }

    /** The peer's present subscriptions that a resume token names. */
    SortedSet<SimulatedQuery> queriesAmong(int peer, Set<QueryKey> among) {
        SortedSet<SimulatedQuery> queries = new TreeSet<>(subscribed(peer));
        if (!among.contains(QueryKey.EVERYTHING)) {
            queries.removeIf(
                    query -> !among.contains(keys.computeIfAbsent(query, it -> QueryKey.of(it.subscription()))));
        }
        return queries;
    }

    /**
     * Whether a scope or a login may have kept the document out of the sender's units up to this token. What a
     * restriction has withheld follows in a backfill, so the token counts only for the subscriptions that it calls
     * complete.
     */
    boolean mayBeWithheld(int sender, int receiver, DocumentKey key, ResumeToken token) {
        Set<SimulatedQuery> complete = queriesAmong(receiver, token.complete());
        boolean isComplete = always(receiver).stream()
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
     * Whether a resume token or an acknowledgement for these subscriptions covers the sender's version of the document.
     *
     * @param kind that of the sender's version
     * @param own the receiver's version
     */
    boolean isPromised(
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
     * A sender that has not seen the receiver's own write cannot know that the receiver holds the document, or that a
     * query selects it.
     */
    private boolean isKnownToSender(int receiver, Record own) {
        String held = receiver + " " + own.key();
        return !blind.contains(held)
                && !ownKinds.contains(
                        held + " " + SimulatedQuery.kindOf(own.document().slots()));
    }

    /** Whether no scenario has locked the document, and nobody may have purged its tombstone. */
    boolean isUnhindered(DocumentKey key) {
        return !locked.contains(key) && !outlived.contains(key);
    }

    private boolean isOvertaken(DocumentKey key) {
        return overtaken.stream().anyMatch(query -> query.collection().equals(key.collection()));
    }

    /** Whether the peer never shows anything without what of this document that depends on. */
    boolean isInOrder(int peer, DocumentKey key) {
        return isUnhindered(key)
                && isIn(always.get(peer), key)
                && !isOvertaken(key)
                && always.get(peer).stream().anyMatch(query -> query.covers(key) && isHeldToOrder(peer, query))
                && (population.isShrinking() ? isPassedOn(key) : isWantedByAll(key));
    }

    /** Whether everybody who wants something of the document gets all of it, and so can pass it on. */
    private boolean isPassedOn(DocumentKey key) {
        return always.stream()
                .allMatch(queries -> queries.stream().noneMatch(query -> query.covers(key)) || isIn(queries, key));
    }

    private boolean isWantedByAll(DocumentKey key) {
        return wantedByAll.computeIfAbsent(key, wanted -> always.stream().allMatch(queries -> isIn(queries, wanted)));
    }

    /**
     * Likewise for a document that the peer holds, wants by its kind and did not bring into being itself: it has only
     * one sender, which takes the whole collection. Not while the kind is of the peer's own choice: until the sender
     * hears of it, the document may have left the query there.
     */
    boolean isInOrderWhileSelected(int peer, Record record) {
        DocumentKey key = record.key();
        return population.isShrinking()
                && isUnhindered(key)
                && always.get(peer).stream().anyMatch(query -> query.selects(record) && isComplete.test(peer, query))
                && isPassedOn(key)
                && !isOvertaken(key)
                && isKnownToSender(peer, record);
    }

    /**
     * Whether the receiver's subscriptions select the document now. By kind, the receiver's own version decides if
     * there is one: a document that no longer matches there is left as it is.
     */
    boolean wants(int receiver, Record has, @Nullable Record gets) {
        return isSelectedByTenant(receiver, has) || isSelected(subscribed(receiver), gets == null ? has : gets);
    }

    private boolean isSelectedByTenant(int peer, Record has) {
        return isIn(subscribed(peer), has.key())
                || subscribed(peer).stream().anyMatch(query -> query.selectsByTenant(has));
    }

    /**
     * Whether the receiver must end with the sender's version of a document that it {@link #wants}. A receiver whose
     * scope or login withholds its own writes may select a document by the kind that one of them has set, which no
     * sender knows.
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

    /** Whether the sender's scope lets the collection pass to the receiver now. */
    boolean isOpen(int sender, int receiver, String collection) {
        return scopes.get(sender).of(collection).admits(population.servers().get(receiver));
    }

    private static boolean isSelected(SortedSet<SimulatedQuery> queries, Record record) {
        return queries.stream().anyMatch(query -> query.selects(record));
    }

    private boolean isIn(SortedSet<SimulatedQuery> queries, DocumentKey key) {
        for (SimulatedQuery query : queries) {
            if (query.covers(key) && (query.form() != SimulatedQuery.Form.FIELD || !untraced.contains(key))) {
                return true;
            }
        }
        return false;
    }
}
