package io.ibid.core.sync.connection;

import static io.ibid.core.threshold.SyncThreshold.REJECTIONS;
import static io.ibid.core.threshold.SyncThreshold.REJECTION_REPORTED_MS;

import io.ibid.core.env.Clock;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.status.Rejection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The last failure of each remote peer that has tried to connect to this one. A rejected peer keeps retrying, so a
 * failure that does not recur expires. Loop only.
 */
public final class RecentRejections {
    private record Entry(Rejection rejection, long atMs) {}

    private final Clock clock;

    /** By the peer's key, or by its host if the key is unknown; oldest first. */
    private final LinkedHashMap<String, Entry> entries = new LinkedHashMap<>();

    private Predicate<PeerKey> mesh = peer -> false;

    RecentRejections(Clock clock) {
        this.clock = clock;
    }

    /** @param address ends with a colon and the port */
    public void add(String address, @Nullable PeerKey peer, ConnectionFailure failure) {
        Rejection rejection = new Rejection(host(address), peer, failure);
        entries.putLast(peer == null ? rejection.host() : peer.toString(), new Entry(rejection, clock.monotonicMs()));
        if (REJECTIONS.isExceededBy(entries.size())) {
            entries.pollFirstEntry();
        }
    }

    /** Removes the failures of a peer that was admitted, and the failures of its host that identified no peer. */
    void onAdmitted(String address, PeerKey peer) {
        entries.remove(peer.toString());
        entries.remove(host(address));
    }

    /**
     * Removes a peer's rejection for lack of capacity once that peer is, or has just been, in the mesh. A link to
     * another peer serves it as well.
     */
    public void onMeshChanged(Predicate<PeerKey> isInMesh) {
        Predicate<PeerKey> wasInMesh = mesh;
        mesh = isInMesh;
        entries.values().removeIf(entry -> {
            PeerKey peer = entry.rejection().peer();
            return peer != null
                    && entry.rejection().failure().kind() == ConnectionFailure.Kind.AT_CAPACITY
                    && (wasInMesh.test(peer) || isInMesh.test(peer));
        });
    }

    public List<Rejection> list() {
        long nowMs = clock.monotonicMs();
        entries.values().removeIf(entry -> REJECTION_REPORTED_MS.isExceededBy(nowMs - entry.atMs()));
        return entries.values().stream().map(Entry::rejection).toList();
    }

    /** A WebSocket's address begins with {@code ws} and a blank. */
    private static String host(String address) {
        int port = address.lastIndexOf(':');
        String host = port < 0 ? address : address.substring(0, port);
        return host.substring(host.indexOf(' ') + 1);
    }
}
