package io.ibid.core.sync.peer;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.wire.Message;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A remote peer as its HELLO and its credential describe it. Immutable, except for its rights.
 *
 * @param grant what the transport has verified
 * @param claimsServer whether its HELLO says that it is a server, which earns it no rights
 * @param tombstoneTtlHours how long it keeps tombstones; 0 for ever
 * @param capabilities the capability bits of {@link Message.Hello}; FOLLOWS_SETS only if a device and its server both have it
 * @param isUpstream whether this peer is a regional server and has dialled it, and so acts as a device towards it
 * @param rights null unless this peer evaluates the sets of its login
 */
public record RemotePeer(
        PeerKey peerKey,
        StoreId storeId,
        Grant grant,
        boolean claimsServer,
        long tombstoneTtlHours,
        long capabilities,
        boolean isUpstream,
        @Nullable RemoteRights rights) {

    // A peer's authors are hashes of its keys. So many epochs are derived at once, and later ones on demand.
    private static final int EPOCHS = 256;
    private static final int SUCCESSORS = 7;

    public RemotePeer(
            PeerKey peerKey,
            StoreId storeId,
            Grant grant,
            boolean claimsServer,
            long tombstoneTtlHours,
            long capabilities,
            boolean isUpstream) {
        this(peerKey, storeId, grant, claimsServer, tombstoneTtlHours, capabilities, isUpstream, null);
    }

    public RemotePeer with(RemoteRights changing) {
        return new RemotePeer(
                peerKey, storeId, grant, claimsServer, tombstoneTtlHours, capabilities, isUpstream, changing);
    }

    /** Returns the permissions by which documents are sent to it and compared with it. */
    public Permissions permissions() {
        return rights == null ? grant.permissions() : rights.served();
    }

    /** Returns what it may do at the newest published commit. */
    public Permissions presentPermissions() {
        return rights == null ? grant.permissions() : rights.present();
    }

    /** Like {@link #presentPermissions}, for a decision under the write lock. */
    public Permissions permissionsAtHead() {
        return rights == null ? grant.permissions() : rights.atHead();
    }

    /** Returns whether it is a device that follows the sets of its login in this session. */
    public boolean followsSets() {
        return has(Message.Hello.FOLLOWS_SETS) && !isServer();
    }

    /** Returns whether it is the server whose sets this peer follows in this session. */
    public boolean publishesSets() {
        return has(Message.Hello.FOLLOWS_SETS) && isServer();
    }

    public boolean isServer() {
        return grant.isServer();
    }

    /** Returns the same peer after it has renewed its login. */
    public RemotePeer with(Grant renewed) {
        return new RemotePeer(
                peerKey, storeId, renewed, claimsServer, tombstoneTtlHours, capabilities, isUpstream, rights);
    }

    /**
     * Returns a test for the actors under which the peer's store writes. This takes about 2,000 hashes, so keep the
     * result.
     */
    public Predicate<Actor> deriveActors() {
        return deriveActors(peerKey, storeId);
    }

    /** Like {@link #deriveActors()}, for a peer without a session. */
    public static Predicate<Actor> deriveActors(PeerKey peerKey, StoreId storeId) {
        return Author.actorsOf(peerKey.bytes(), storeId.bytes(), EPOCHS, SUCCESSORS)
                .or(new LateEpochActors(peerKey, storeId, EPOCHS));
    }

    /** Returns whether it reads compressed frames. */
    public boolean supportsLz4() {
        return has(Message.Hello.LZ4);
    }

    /** Returns whether its stale copies may bring back documents whose tombstones were purged. */
    public boolean resurrects() {
        return has(Message.Hello.RESURRECTS);
    }

    /** Returns whether it exchanges revocations, and vouches for references to attachments. */
    public boolean usesLogins() {
        return has(Message.Hello.LOGINS);
    }

    /** Returns whether it verifies and passes on the versions that a server has signed. */
    public boolean supportsSignedVersions() {
        return has(Message.Hello.SIGNED_VERSIONS);
    }

    /** Returns whether it verifies and passes on the versions that devices have signed. */
    public boolean supportsPermits() {
        return has(Message.Hello.PERMITS);
    }

    /**
     * Returns whether it has shown a login or is a server. Otherwise the link rests on a shared key or on nothing, and
     * no permissions apply.
     */
    public boolean checksLogin() {
        return isServer() || grant.issuedAtMs() > 0;
    }

    /** Returns whether a server never requests a version that it has evicted. That came with {@link #answersHeldByQuery}. */
    public boolean skipsEvictedDigests() {
        return answersHeldByQuery();
    }

    /** Returns whether a HELD request may name the queries that it concerns. */
    public boolean answersHeldByQuery() {
        return has(Message.Hello.HELD_BY_QUERY);
    }

    private boolean has(long capability) {
        return (capabilities & capability) != 0;
    }

    /** Returns the hour since 1970 of the oldest tombstones that the peer keeps; 0 if it keeps all. */
    public long keepsTombstonesFrom(long wallMs) {
        return TombstoneTtl.oldestHour(tombstoneTtlHours, wallMs);
    }
}
