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
 * Puts this device's own sync scopes before all other rules. They decide what it sends, to the direct partner alone, whatever
 * that one subscribes to or may read; what it takes they leave alone. The scopes may change at any time. What devices tell of themselves goes to
 * servers, and from there only back to the device that it is about; only that device and servers may write it. Loop only.
 */
public final class ScopedAccess implements Access {
    private final Access rules;
    private final PeerKey own;
    private final boolean isServer;
    private SyncScopes scopes = new SyncScopes(new TreeMap<>());

    /** @param isServer whether this is a server */
    public ScopedAccess(Access rules, PeerKey own, boolean isServer) {
        this.rules = rules;
        this.own = own;
        this.isServer = isServer;
    }

    public SyncScopes scopes() {
        return scopes;
    }

    public void restrictTo(SyncScopes next) {
        scopes = next;
    }

    @Override
    public boolean isInScope(RemotePeer partner, String collection) {
        boolean isAdmitted = isPeerInfo(collection)
                ? isServer || partner.isServer()
                : scopes.of(collection).admits(partner.isServer());
        return isAdmitted && rules.isInScope(partner, collection);
    }

    @Override
    public SortedSet<String> scopedCollections() {
        SortedSet<String> collections = new TreeSet<>(rules.scopedCollections());
        collections.addAll(scopes.byCollection().keySet());
        return collections;
    }

    @Override
    public boolean mayRead(RemotePeer partner, DocumentKey key) {
        return (!isPeerInfo(key.collection()) || sendsPeerInfo(partner, key)) && rules.mayRead(partner, key);
    }

    private boolean sendsPeerInfo(RemotePeer partner, DocumentKey key) {
        return isServer ? ownsPeerInfo(partner, key) : partner.isServer() && isAbout(own, key);
    }

    private static boolean ownsPeerInfo(RemotePeer partner, DocumentKey key) {
        return partner.isServer() || isAbout(partner.peerKey(), key);
    }

    private static boolean isPeerInfo(String collection) {
        return collection.equals(DocumentKey.SMALL_PEER_INFO);
    }

    private static boolean isAbout(PeerKey device, DocumentKey key) {
        return key.id().equals(DocumentId.of(Value.of(device.toString())));
    }

    @Override
    public boolean mayReadAll(RemotePeer partner, String collection) {
        return (!isPeerInfo(collection) || (isServer && partner.isServer())) && rules.mayReadAll(partner, collection);
    }

    @Override
    public SortedMap<String, Long> readRules(RemotePeer partner) {
        return rules.readRules(partner);
    }

    @Override
    public boolean mayWrite(RemotePeer partner, DocumentKey key) {
        return (!isPeerInfo(key.collection()) || ownsPeerInfo(partner, key)) && rules.mayWrite(partner, key);
    }
}
