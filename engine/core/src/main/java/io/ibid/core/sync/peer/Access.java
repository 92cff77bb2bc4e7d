package io.ibid.core.sync.peer;

import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.PredicateIndex;
import io.ibid.core.relay.FormerSigners;
import io.ibid.core.relay.FormerWork;
import io.ibid.core.relay.RelayPolicy;
import io.ibid.core.relay.RelayPolicy.AcceptedSigners;
import io.ibid.core.relay.VersionSigner;
import io.ibid.core.relay.VersionVerifier;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.decision.RefusalKeeper;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides what this peer sends to a remote peer and accepts from it, by collection and id alone. Three things count:
 * this peer's sync scopes, which limit only what it sends and may change at any time; the remote peer's permissions, whose
 * sets may change; and this peer's own login.
 *
 * <p>{@code __small_peer_info} is exempt from permissions. A device's document there goes only to servers, and from
 * there only back to that device. Only that device and servers may write it.
 *
 * <p>The methods that take a document are safe on any thread; the rest is loop only.
 */
public final class Access {

    private enum Role {
        DEVICE,
        SERVER,
        /** A server to the peers that dial it, and a device to the peers that it dials. */
        REGIONAL_SERVER
    }

    private final PeerKey self;
    private final VersionVerifier verifier;
    private Role role;
    private SyncScopes scopes = new SyncScopes(new TreeMap<>());
    private volatile RefusalKeeper refusalKeeper = RefusalKeeper.NONE;
    private volatile Login login = Login.NONE;
    private volatile Permissions own = Permissions.ALL;
    private volatile @Nullable VersionSigner signer;
    private volatile @Nullable FormerSigners formerSigners;
    private @Nullable OwnSets ownSets;

    /** @param isServer whether this peer is a server */
    public Access(PeerKey self, boolean isServer, VersionVerifier verifier) {
        this.self = self;
        this.verifier = verifier;
        this.role = isServer ? Role.SERVER : Role.DEVICE;
    }

    public VersionVerifier verifier() {
        return verifier;
    }

    public boolean isRegional() {
        return role == Role.REGIONAL_SERVER;
    }

    /** A regional server's subscriptions are only for its upstream, since its devices send everything anyway. */
    public boolean sendsSubscriptionsTo(RemotePeer remote) {
        return !isRegional() || remote.isUpstream();
    }

    public void setRegional() {
        if (isDevice()) {
            throw new AssertionError("only a server can be regional");
        }
        role = Role.REGIONAL_SERVER;
    }

    /** Returns whether this peer has the role of a server towards the remote peer. */
    public boolean serves(RemotePeer remote) {
        return !isDevice() && !remote.isUpstream();
    }

    public RefusalKeeper refusalKeeper() {
        return refusalKeeper;
    }

    /** Called before sync starts. */
    public void setRefusalKeeper(RefusalKeeper keeper) {
        refusalKeeper = keeper;
    }

    public SyncScopes scopes() {
        return scopes;
    }

    public void restrictTo(SyncScopes next) {
        scopes = next;
    }

    public Login login() {
        return login;
    }

    public void setLogin(Login next) {
        login = next;
    }

    /** Returns all that this peer's user may do. With sets, the {@link #login}'s grant has only the part that neighbours honour. */
    public Permissions ownPermissions() {
        return own;
    }

    public OwnSets ownSets() {
        return Objects.requireNonNull(ownSets);
    }

    public void setOwnSets(OwnSets sets) {
        ownSets = sets;
    }

    public void setOwnPermissions(Permissions next) {
        own = next;
    }

    /**
     * Lets this peer sign the versions that it sends to read-only devices. On a server, this must precede the login that
     * names its authority.
     *
     * @param next null for a device without a permit
     */
    public void setSigner(@Nullable VersionSigner next) {
        signer = next;
    }

    public @Nullable VersionSigner signer() {
        return signer;
    }

    /** Returns the steps that show the present user the work of former users; null on a server. */
    public @Nullable FormerWork formerWork() {
        FormerSigners signers = formerSigners;
        return signers == null
                ? null
                : new FormerWork(self, signers, verifier, login.authorities(), this::ownPermissions);
    }

    public void setFormerSigners(FormerSigners next) {
        formerSigners = next;
    }

    /**
     * Returns whether this peer exchanges signed versions on a link. A regional server does not with its upstream,
     * which has another authority.
     */
    public boolean supportsSignedVersions(boolean towardUpstream) {
        return isDevice() ? keepsSignatures() : signer != null && !towardUpstream;
    }

    /** Returns whether this peer exchanges permits, and the versions that devices have signed, on a link. */
    public boolean supportsPermits(boolean towardUpstream) {
        return signer != null && supportsSignedVersions(towardUpstream);
    }

    public boolean isDevice() {
        return role == Role.DEVICE;
    }

    /** Returns whether this peer is a device with a login. A server signs for itself. */
    public boolean keepsSignatures() {
        return isDevice() && !login.authorities().isEmpty();
    }

    /**
     * Returns the rules for passing on the documents that the remote peer may read. A regional server may pass on every
     * document that it holds.
     */
    public RelayPolicy relayPolicy(RemotePeer remote) {
        Permissions honoured = remote.checksLogin() && isDevice() ? honouredBy(remote) : Permissions.ALL;
        boolean hasMoreAtServer = login.sets() != null && !remote.isServer() && honoured.isRestricted();
        return new RelayPolicy(
                honoured,
                hasMoreAtServer ? new RelayPolicy.Surplus(honoured.read(), own, this::reachesServer) : null,
                (remote.followsSets() ? remote.permissions() : remote.grant().permissions()),
                !isDevice(),
                remote.isServer(),
                signersAcceptedBy(remote),
                login.authorities(),
                verifier,
                signer,
                formerSigners);
    }

    private AcceptedSigners signersAcceptedBy(RemotePeer remote) {
        if (!remote.supportsSignedVersions() || !supportsSignedVersions(remote.isUpstream())) {
            return AcceptedSigners.NONE;
        }
        return remote.supportsPermits() && supportsPermits(remote.isUpstream())
                ? AcceptedSigners.ALL
                : AcceptedSigners.SERVERS;
    }

    /** Returns the part of this peer's rights that the remote peer honours. */
    public Permissions honouredBy(RemotePeer remote) {
        return remote.publishesSets() ? own : login.grant().permissions();
    }

    private boolean reachesServer(String collection) {
        return scopes.of(collection).admits(true);
    }

    /** Like {@link #loginMayWrite}, as far as the remote peer honours that. */
    public boolean mayWriteTo(RemotePeer remote, DocumentKey key) {
        return loginMayWrite(key) && honouredBy(remote).mayWrite(key.collection(), key.id());
    }

    /** Returns whether this peer's user has lost the document, and the remote peer has yet to see a credential that says so. */
    public boolean isStillOfferedBy(RemotePeer remote, DocumentKey key) {
        return !mayReceive(key) && honouredBy(remote).mayRead(key.collection(), key.id());
    }

    /** Returns whether this peer sends the collection to this kind of peer at all. */
    public boolean isInScope(RemotePeer remote, String collection) {
        return isPeerInfo(collection)
                ? serves(remote) || remote.isServer()
                : scopes.of(collection).admits(remote.isServer());
    }

    /** Returns whether the remote peer may receive the document, or learn its id. */
    public boolean mayRead(RemotePeer remote, DocumentKey key) {
        return mayRead(remote, remote.permissions(), key);
    }

    /** Like {@link #mayRead(RemotePeer, DocumentKey)}, with the permissions that the peer has in another state. */
    public boolean mayRead(RemotePeer remote, Permissions permissions, DocumentKey key) {
        if (isPeerInfo(key.collection())) {
            return serves(remote) ? ownsPeerInfo(remote, key) : remote.isServer() && isAbout(self, key);
        }
        return permissions.mayRead(key.collection(), key.id());
    }

    /** Returns the documents for which {@link #mayRead} is true. */
    public Permitted readable(RemotePeer remote) {
        return new Permitted(
                key -> mayRead(remote, key), List.of(remote.permissions().read()));
    }

    /** Returns whether {@link #mayRead} is true for every document of the collection. */
    public boolean mayReadAll(RemotePeer remote, String collection) {
        return isPeerInfo(collection)
                ? serves(remote) && remote.isServer()
                : remote.grant().permissions().mayReadAll(collection);
    }

    /** Returns the {@link Rules#criteria} of a remote peer's read rules for the collection. */
    public static @Nullable List<Criterion> readCriteria(
            Permissions permissions, String collection, PredicateIndex<?> index) {
        return isPeerInfo(collection) ? null : permissions.read().criteria(collection, index);
    }

    /** Returns the {@link Rules#tag} of the remote peer's read rules for the collection. */
    public long readTag(RemotePeer remote, String collection) {
        return isPeerInfo(collection) ? 0 : remote.permissions().read().tag(collection);
    }

    /** Returns whether the remote peer may change the document. */
    public boolean mayWrite(RemotePeer remote, DocumentKey key) {
        return mayWrite(remote, remote.permissions(), key);
    }

    /** Like {@link #mayWrite(RemotePeer, DocumentKey)}, with the permissions that the peer has in another state. */
    public boolean mayWrite(RemotePeer remote, Permissions permissions, DocumentKey key) {
        return isPeerInfo(key.collection())
                ? ownsPeerInfo(remote, key)
                : permissions.mayWrite(key.collection(), key.id());
    }

    /**
     * Returns whether the remote peer may see a hash of the document's id, and its version vector. A peer that may only
     * write the document needs these to send no more than we lack.
     */
    public boolean mayCompare(RemotePeer remote, DocumentKey key) {
        return mayRead(remote, key) || mayWrite(remote, key);
    }

    /** Returns the documents for which {@link #mayCompare} is true. */
    public Permitted comparable(RemotePeer remote) {
        Permissions permissions = remote.permissions();
        return new Permitted(key -> mayCompare(remote, key), List.of(permissions.read(), permissions.write()));
    }

    /** Returns whether this peer's own login allows it to receive the document. */
    public boolean mayReceive(DocumentKey key) {
        return isPeerInfo(key.collection()) || own.mayRead(key.collection(), key.id());
    }

    /** Returns whether the write rules of this peer's own login cover the document. No collection is exempt. */
    public boolean loginMayWrite(DocumentKey key) {
        return own.mayWrite(key.collection(), key.id());
    }

    /** Returns false if this peer's own login allows it to receive no document of the collection. */
    public boolean mayReceiveSome(String collection) {
        return isPeerInfo(collection) || own.mayReadSome(collection);
    }

    private static boolean ownsPeerInfo(RemotePeer remote, DocumentKey key) {
        return remote.isServer() || isAbout(remote.peerKey(), key);
    }

    private static boolean isPeerInfo(String collection) {
        return collection.equals(DocumentKey.SMALL_PEER_INFO);
    }

    private static boolean isAbout(PeerKey device, DocumentKey key) {
        return key.id().equals(DocumentId.of(Value.of(device.toString())));
    }
}
