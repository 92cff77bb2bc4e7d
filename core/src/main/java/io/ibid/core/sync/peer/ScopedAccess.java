package io.ibid.core.sync.peer;

import io.ibid.core.env.PeerKey;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies this device's sync scopes before all other rules. Scopes limit what the device sends to a directly connected peer, whatever that
 * peer subscribes to or may read. They do not limit what the device accepts, and they may change at any time.
 *
 * <p>A device's document in {@code __small_peer_info} goes only to servers, and from there only back to that device. Only that device and
 * servers may write it. Loop only.
 */
public final class ScopedAccess implements Access {
    private final Access rules;
    private final PeerKey self;
    private final boolean isServer;
    private SyncScopes scopes = new SyncScopes(new TreeMap<>());

    /** @param isServer whether this peer is a server */
    public ScopedAccess(Access rules, PeerKey self, boolean isServer) {
        this.rules = rules;
        this.self = self;
        this.isServer = isServer;
    }

    public SyncScopes scopes() {
        return scopes;
    }

    public void restrictTo(SyncScopes next) {
        scopes = next;
    }

    @Override
    public boolean isInScope(RemotePeer remote, String collection) {
        boolean isAdmitted = isPeerInfo(collection)
                ? isServer || remote.isServer()
                : scopes.of(collection).admits(remote.isServer());
        return isAdmitted && rules.isInScope(remote, collection);
    }

    @Override
    public SortedSet<String> scopedCollections() {
        SortedSet<String> collections = new TreeSet<>(rules.scopedCollections());
        collections.addAll(scopes.byCollection().keySet());
        return collections;
    }

    @Override
    public boolean mayRead(RemotePeer remote, DocumentKey key) {
        return (!isPeerInfo(key.collection()) || sendsPeerInfo(remote, key)) && rules.mayRead(remote, key);
    }

    private boolean sendsPeerInfo(RemotePeer remote, DocumentKey key) {
        return isServer ? ownsPeerInfo(remote, key) : remote.isServer() && isAbout(self, key);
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

    @Override
    public boolean mayReadAll(RemotePeer remote, String collection) {
        return (!isPeerInfo(collection) || (isServer && remote.isServer())) && rules.mayReadAll(remote, collection);
    }

    @Override
    public SortedMap<String, Long> readRules(RemotePeer remote) {
        return rules.readRules(remote);
    }

    @Override
    public boolean mayWrite(RemotePeer remote, DocumentKey key) {
        return (!isPeerInfo(key.collection()) || ownsPeerInfo(remote, key)) && rules.mayWrite(remote, key);
    }
}
