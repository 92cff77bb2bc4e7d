package io.ibid.core.sync.receive;

import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.SubscriptionMatcher;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.change.SignatureRules;
import io.ibid.core.store.decision.RefusalKeeper;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which documents this database accepts besides those that it holds: the ones that its subscriptions select,
 * and on a server all. So no remote peer can push a document that was not requested. Built on the loop, and read under
 * the write lock.
 */
final class AcceptancePolicy implements Reception {
    private final Access access;
    private final ReceiverRegistry registry;
    private final Login loginAtStart;
    private final Permissions ownRightsAtStart;
    private final Permissions remoteRightsAtStart;
    private final RemotePeer remote;
    private final SignatureRules signatures;
    private final RefusalKeeper.Collector refusedWork;
    private final boolean resurrects;
    private final Set<ContentHash> skippedVersions;
    private final SortedMap<String, List<SubscriptionQuery>> queries;

    /** By collection. Filled on demand. */
    private final SortedMap<String, SubscriptionMatcher> matchers = new TreeMap<>();

    /** Whether some sender has completed the query for all collections. */
    private final boolean hasEverything;

    /** The collections for which some sender has completed an unfiltered query. */
    private final SortedSet<String> completeCollections = new TreeSet<>();

    /** Derived on first use. */
    private @Nullable Predicate<Actor> senderActors;

    AcceptancePolicy(ReceiveContext context) {
        this(context, RefusalKeeper.Collector.NONE);
    }

    AcceptancePolicy(ReceiveContext context, RefusalKeeper.Collector refusedWork) {
        this.refusedWork = refusedWork;
        SyncHost host = context.host();
        registry = context.registry();
        access = host.access();
        loginAtStart = access.login();
        ownRightsAtStart = access.ownPermissions();
        remote = context.remote();
        remoteRightsAtStart = remote.permissionsAtHead();
        signatures = new SignaturePolicy(context);
        skippedVersions = context.progress().skippedVersions();

        resurrects = host.tombstones().resurrects() || remote.resurrects();
        hasEverything = access.serves(remote) && registry.isCausallyComplete(QueryKey.EVERYTHING);
        queries = context.wantedByCollection();
        queries.forEach((collection, ofCollection) -> {
            if (ofCollection.stream()
                    .anyMatch(query -> query.isUnfiltered() && registry.isCausallyComplete(QueryKey.of(query)))) {
                completeCollections.add(collection);
            }
        });
    }

    @Override
    public boolean admits(DocumentKey key) {
        return access.mayWrite(remote, remote.permissionsAtHead(), key) && access.mayReceive(key);
    }

    /** A sender takes the request for a refused version as a sign that it has the right. */
    @Override
    public boolean isNewlyForbidden(DocumentKey key) {
        return (remote.followsSets()
                        || refusedWork.wasRequested(key)
                        || access.mayWrite(remote, remote.grant().permissions(), key))
                && !access.mayWrite(remote, remote.permissionsAtHead(), key);
    }

    @Override
    public boolean isFromSourceOfRights() {
        return remote.publishesSets();
    }

    @Override
    public SignatureRules signatures() {
        return signatures;
    }

    @Override
    public boolean exceedsMemory(DocumentKey key, VersionVector version) {
        return !skippedVersions.isEmpty() && skippedVersions.contains(ContentHash.of(key, version));
    }

    @Override
    public boolean tracksOwnCommits() {
        return access.isDevice();
    }

    @Override
    public Settlement settlement() {
        return access.isDevice() ? Settlement.OWN_EDITS : Settlement.ALL_EDITS;
    }

    @Override
    public boolean mayReveal(DocumentKey key) {
        return access.mayRead(remote, remote.permissionsAtHead(), key);
    }

    @Override
    public boolean isWrittenBySender(VersionVector events) {
        if (senderActors == null) {
            senderActors = remote.deriveActors();
        }
        return IntStream.range(0, events.size()).mapToObj(events::actor).allMatch(senderActors);
    }

    @Override
    public boolean resurrects() {
        return resurrects;
    }

    /**
     * A peer that uses logins may relay the writes of a restricted peer, so its references need a confirmation. A peer
     * without logins cannot be asked for one, and is trusted if it may read everything.
     */
    @Override
    public boolean trustsReferences() {
        return !remote.usesLogins() && remote.grant().permissions().readsEverything();
    }

    @Override
    public Interest interest(String collection) {
        if (access.serves(remote) && DocumentKey.isUserCollection(collection)) {
            return Interest.ALL;
        }
        List<SubscriptionQuery> subscribed = queries.getOrDefault(collection, List.of());
        boolean wantsAll = subscribed.stream().anyMatch(SubscriptionQuery::isUnfiltered);
        return wantsAll ? Interest.ALL : subscribed.isEmpty() ? Interest.NONE : Interest.SOME;
    }

    @Override
    public boolean upholds(Reception earlier, String collection) {
        return earlier instanceof AcceptancePolicy before
                && before.loginAtStart.equals(access.login())
                && before.ownRightsAtStart.equals(access.ownPermissions())
                && before.remoteRightsAtStart.equals(remote.permissionsAtHead())
                && (interest(collection) == Interest.ALL || keysOf(collection).containsAll(before.keysOf(collection)));
    }

    private Set<QueryKey> keysOf(String collection) {
        Set<QueryKey> keys = new TreeSet<>();
        queries.getOrDefault(collection, List.of()).forEach(query -> keys.add(QueryKey.of(query)));
        return keys;
    }

    @Override
    public boolean isSettled(String collection) {
        return completeCollections.contains(collection) || (hasEverything && DocumentKey.isUserCollection(collection));
    }

    @Override
    public boolean selects(String collection, Row row) {
        return matchers.computeIfAbsent(
                        collection, name -> registry.matcherOf(name, queries.getOrDefault(name, List.of())))
                .matches(row);
    }

    @Override
    public boolean selectsDeleted(DocumentKey key, Value.Struct last) {
        return queries.getOrDefault(key.collection(), List.of()).stream()
                .anyMatch(query -> query.matchesDeleted(key.id(), last));
    }
}
