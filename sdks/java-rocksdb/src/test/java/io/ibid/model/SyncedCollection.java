package io.ibid.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * A collection that one peer writes and the other follows through a subscription.
 *
 * <p>The follower may lag. Within its filter it must show exactly the state after some commit of the writer, never go
 * back to an earlier commit, and have every commit that the writer reports as synced.
 */
final class SyncedCollection extends ModelCollection {
    private record Version(NavigableMap<String, Document> documents, long commitId) {}

    private enum Phase {
        /** The follower shows one of the versions. */
        STREAMING,
        /**
         * A peer has evicted documents, or the subscription has changed. Nothing is guaranteed until the follower has
         * settled.
         */
        BACKFILLING
    }

    /** The versions that the follower may still show, oldest first. The last one is current. */
    private final List<Version> versions = new ArrayList<>(List.of(new Version(documents, 0)));

    private Phase phase = Phase.STREAMING;
    private Condition filter = Condition.ALL;
    PeerProcess follower;

    SyncedCollection(String name, Workload workload, PeerProcess writer, PeerProcess follower) {
        super(name, workload, writer);
        this.follower = follower;
    }

    @Override
    List<PeerProcess> peers() {
        return List.of(writer, follower);
    }

    @Override
    void registerOn(PeerProcess peer) {
        super.registerOn(peer);
        subscribe(peer);
    }

    private void subscribe(PeerProcess peer) {
        String collection = name;
        Statement query = (peer.equals(follower) ? filter : Condition.ALL).in("SELECT * FROM " + name);
        peer.tell(app -> app.subscribe(collection, query));
    }

    void resubscribe(Condition newFilter) {
        if (!newFilter.equals(filter)) {
            filter = newFilter;
            phase = Phase.BACKFILLING;
            subscribe(follower);
        }
    }

    /** Evicts on the follower. Its subscription must bring the documents back. */
    void evictOnFollower(Statement eviction) {
        phase = Phase.BACKFILLING;
        follower.require(eviction);
    }

    /** Waits until the documents that the writer has evicted are back. The follower must subscribe to all. */
    void awaitEvictedOnWriter() {
        phase = Phase.BACKFILLING;
        await(name + " at " + writer, () -> difference(writer, Operation.outlines(name, Condition.ALL)));
    }

    /** Lets the follower write from now on. It must have all documents. */
    void swapRoles() {
        PeerProcess formerWriter = writer;
        writer = follower;
        follower = formerWriter;
        versions.clear();
        versions.add(new Version(documents, 0));
    }

    @Override
    void commit(NavigableMap<String, Document> next, long commitId) {
        super.commit(next, commitId);
        if (commitId != 0) {
            versions.add(new Version(next, commitId));
        }
    }

    @Override
    void compare() {
        super.compare();
        if (phase == Phase.STREAMING) {
            compareFollower();
        }
    }

    private void compareFollower() {
        long synced = syncedCommitId();
        while (versions.stream().skip(1).anyMatch(version -> version.commitId <= synced)) {
            versions.removeFirst();
        }
        Operation query = Operation.outlines(name, filter);
        Outcome shown = follower.execute(query.statement()).outcome();
        while (versions.size() > 1
                && !query.applyTo(versions.getFirst().documents).equals(shown)) {
            versions.removeFirst();
        }
        Optional<String> difference =
                query.applyTo(versions.getFirst().documents).differenceFrom(shown);
        require(follower, query, difference.map(last -> "no commit from " + synced + " on left this state; " + last));
    }

    /** Waits until the follower has everything, and compares it closely. The peers must be connected. */
    void settle() {
        long commitId = versions.getLast().commitId;
        await(
                "the synced commit id of " + writer,
                () -> Optional.of(syncedCommitId())
                        .filter(synced -> synced < commitId)
                        .map(synced -> "got " + synced + ", expected " + commitId));
        await(
                "a subscription of " + follower,
                () ->
                        follower
                                .select("SELECT query, state FROM system:sync_subscriptions WHERE state != 'complete'")
                                .stream()
                                .findAny()
                                .map(Map::toString));
        if (phase == Phase.BACKFILLING) {
            await(name + " at " + follower, () -> difference(follower, Operation.outlines(name, filter)));
            phase = Phase.STREAMING;
        }
        compareFollower();
        compare(follower, workload.query(filter));
        if (filter.equals(Condition.ALL)) {
            awaitObservers(follower);
        }
    }

    private long syncedCommitId() {
        return writer.select("SELECT documents.synced_up_to_local_commit_id AS id FROM system:data_sync_info").stream()
                .mapToLong(row -> row.get("id") instanceof Long id ? id : 0)
                .findAny()
                .orElse(0L);
    }
}
