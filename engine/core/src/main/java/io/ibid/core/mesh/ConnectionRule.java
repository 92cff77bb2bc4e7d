package io.ibid.core.mesh;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.CandidateStatus.State;
import io.ibid.core.threshold.TransportThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connection rule: which links one peer should open and close, given the mesh as it sees it at one moment. It has
 * no effects; {@link ConnectionChooser} times and makes the moves.
 *
 * <h2>Why the mesh becomes connected</h2>
 *
 * A peer dials any discovered peer that it has no path to. Either end may dial, because only one may have discovered
 * the other. A full peer would shut newcomers out, so it closes a link that another path replaces. If it has none, two
 * of its neighbors make one.
 *
 * <h2>Why documents arrive</h2>
 *
 * A peer relays a document only if it subscribes to it, and may read and write it. So a peer also dials one with which
 * it has a {@link Flow}, unless a path of such relays joins them.
 *
 * <h2>Why the mesh settles</h2>
 *
 * A link is closed only above {@link #TRIM_DEGREE}, and only if it is needed neither for a path nor for a flow. Links
 * that are not needed are opened only between peers below that degree. So no move undoes another.
 */
final class ConnectionRule {
    /** A peer with fewer links looks for a shortcut. */
    private static final int TARGET_DEGREE = 3;

    /** A peer with more discovered links closes one that is redundant. */
    private static final int TRIM_DEGREE = 5;

    private static final Comparator<Option> BEST_FIRST = Comparator.comparingInt(
                    (Option option) -> option.peer().failures())
            .thenComparingInt(option -> -option.profile().rank())
            .thenComparing(Option::isWeak)
            .thenComparingLong(option -> option.peer().edgeHash());

    /** Why a link is opened or closed, most urgent first. */
    enum Reason {
        /** The limit was lowered below the number of links. */
        OVER_LIMIT,
        FORCED,
        /** This peer has no neighbor. */
        FIRST_CONTACT,
        /** The candidate is outside this peer's mesh. */
        BRIDGE,
        /** The candidate's key is unknown, so only a dial can tell whether it is outside the mesh. */
        PROBE,
        /**
         * A bridge or a probe has failed before. Retries are paced separately, so that dead addresses delay no other
         * peer.
         */
        RETRY,
        /** The candidate offers a better kind of link to a neighbor. */
        UPGRADE,
        /** No path carries the documents that this peer shares with the candidate. */
        OVERLAP,
        /** This peer has too many links, or a Bluetooth link that it should avoid. */
        TRIM,
        /** A neighbor is full, and could close a link if this peer and the candidate had one. */
        RELIEF,
        SHORTCUT
    }

    sealed interface Move {}

    record Dial(DiscoveredPeer peer) implements Move {}

    record Drop(PeerKey peer, String reason) implements Move {}

    /** A discovered peer that can be dialed now, with its node in the topology. */
    private record Option(DiscoveredPeer peer, int node, boolean isWeak) {
        LinkProfile profile() {
            return peer.candidate().profile();
        }
    }

    private final PeerKey self;
    private final ChooserSettings settings;
    private final MeshTopology topology;
    private final List<Neighbor> neighbors;
    private final Map<PeerKey, Neighbor> neighborsByKey = new LinkedHashMap<>();
    private final MeshPaths paths;
    private final int meshSize;
    private final long nowMs;

    /** The number of links to other devices, discovered or not. */
    private final int degree;

    private final boolean hasLanCapacity;
    private final boolean hasBluetoothCapacity;

    // The options, grouped by their place in the mesh.
    private final List<Option> outside = new ArrayList<>();
    private final List<Option> relayed = new ArrayList<>();
    private final List<Option> upgrades = new ArrayList<>();

    /** Whether this peer is too full to dial a peer that is outside its mesh. */
    private boolean isShuttingOut;

    ConnectionRule(
            PeerKey self,
            Flow.End own,
            ChooserSettings settings,
            List<Neighbor> neighbors,
            MeshTopology topology,
            long nowMs) {
        this.self = self;
        this.settings = settings;
        this.topology = topology;
        this.neighbors = neighbors;
        this.nowMs = nowMs;
        neighbors.forEach(neighbor -> neighborsByKey.put(neighbor.key(), neighbor));
        List<PeerKey> devices = neighbors.stream()
                .filter(neighbor -> neighbor.kind() != Neighbor.Kind.SERVER)
                .map(Neighbor::key)
                .toList();
        this.degree = devices.size();
        this.paths = new MeshPaths(topology, self, own, devices, trimDegree(LinkProfile.LAN) - 1);
        this.meshSize = paths.meshSize();
        this.hasLanCapacity = count(LinkProfile.LAN) < settings.limit(LinkProfile.LAN);
        this.hasBluetoothCapacity = count(LinkProfile.BLUETOOTH_LE) < settings.limit(LinkProfile.BLUETOOTH_LE);
    }

    /**
     * Adds a discovered peer to the rule's options, and returns its place in the mesh.
     *
     * @param isDialable false while the peer's backoff runs, or it must wait for other dials
     * @param isWeak whether the peer's radio signal is weak
     */
    State consider(DiscoveredPeer peer, boolean isDialable, boolean isWeak) {
        Option option = new Option(peer, topology.number(peer.key()), isWeak);
        boolean hasCapacity = ChooserSettings.isBluetooth(option.profile()) ? hasBluetoothCapacity : hasLanCapacity;
        boolean isOption = isDialable && hasCapacity;
        Neighbor neighbor = neighborsByKey.get(peer.key());
        if (neighbor != null) {
            if (isOption
                    && neighbor.kind() != Neighbor.Kind.SERVER
                    && !peer.hasDeclined(nowMs)
                    && option.profile().rank() > neighbor.profile().rank()) {
                upgrades.add(option);
            }
            return State.CONNECTED;
        }
        if (paths.hopsTo(option.node()) != MeshTopology.ABSENT) {
            if (isOption) {
                relayed.add(option);
            }
            return State.RELAYED;
        }
        if (isOption) {
            outside.add(option);
        }
        isShuttingOut |= isDialable && !hasCapacity;
        return hasCapacity ? State.PENDING : State.AT_CAPACITY;
    }

    /** Returns the best move for this reason, or null if the reason does not apply. */
    @Nullable
    Move propose(Reason reason) {
        return switch (reason) {
            case OVER_LIMIT -> overLimit();
            case FORCED ->
                best(Stream.concat(outside.stream(), relayed.stream())
                        .filter(option -> option.peer().candidate().isForced()));
            case FIRST_CONTACT -> hasNeighbors() ? null : best(outside.stream());
            case BRIDGE -> best(untried().filter(option -> !hasUnknownKey(option)));
            case PROBE -> best(untried().filter(ConnectionRule::hasUnknownKey));
            case RETRY ->
                first(
                        outside.stream().filter(option -> option.peer().failures() > 0),
                        Comparator.comparingLong(option -> option.peer().dueMs()));
            case UPGRADE -> best(upgrades.stream());
            case OVERLAP -> overlap();
            case TRIM -> trim();
            case RELIEF -> relief();
            case SHORTCUT -> shortcut();
        };
    }

    /** Returns whether a probe that has found this peer should keep its link. */
    boolean wantsLinkTo(PeerKey peer) {
        return degree < targetDegree() || paths.hopsTo(topology.number(peer)) == MeshTopology.ABSENT;
    }

    boolean hasNeighbors() {
        return degree > 0;
    }

    int meshSize() {
        return meshSize;
    }

    /**
     * Estimates how many bridges between the two meshes have a smaller hash than this one, supposing that each peer of
     * this mesh has discovered as many peers outside it as this peer has.
     */
    double bridgesBefore(DiscoveredPeer peer) {
        return (double) peer.edgeHash() / Long.MAX_VALUE * meshSize * outside.size();
    }

    // ---- opening

    private Stream<Option> untried() {
        return outside.stream().filter(option -> option.peer().failures() == 0);
    }

    private static boolean hasUnknownKey(Option option) {
        return option.peer().key() == null
                && option.peer().candidate().keyPrefix().isEmpty();
    }

    /**
     * Proposes a link for a flow. A needed link may take the last free place of either peer, but a link that is only
     * wanted may not.
     */
    private @Nullable Move overlap() {
        Move needed = first(
                relayed.stream().filter(option -> paths.needsLinkTo(option.node())),
                Comparator.comparing((Option option) -> !isBelowTrimDegree(option))
                        .thenComparing(BEST_FIRST));
        return needed != null ? needed : best(optional(option -> paths.wantsLinkTo(option.node())));
    }

    private @Nullable Move relief() {
        BitSet behindFull = new BitSet();
        for (Neighbor neighbor : neighbors) {
            int node = topology.number(neighbor.key());
            if (node != MeshTopology.ABSENT && topology.degree(node) >= settings.limit(neighbor.profile())) {
                Arrays.stream(paths.onlyBehind(node)).forEach(behindFull::set);
            }
        }
        return behindFull.isEmpty() ? null : best(optional(option -> behindFull.get(option.node())));
    }

    /**
     * A peer exceeds the target degree only while some peer is farther away than log2 of the mesh's size. That bounds
     * the diameter.
     */
    private @Nullable Move shortcut() {
        int log2 = Integer.SIZE - Integer.numberOfLeadingZeros(meshSize - 1);
        boolean isSparse = degree < targetDegree();
        if (!isSparse && paths.farthestHops() <= log2) {
            return null;
        }
        int hopsMax = isSparse ? 2 : 3;
        return first(
                optional(option -> !option.isWeak() && paths.hopsTo(option.node()) > hopsMax),
                Comparator.comparingInt((Option option) -> option.peer().failures())
                        .thenComparingInt(option -> -option.profile().rank())
                        .thenComparing(option -> !paths.sharesDocumentsWith(option.node()))
                        .thenComparingInt(option -> -paths.hopsTo(option.node()))
                        .thenComparing(BEST_FIRST));
    }

    /**
     * Returns the options for a link that the mesh does not need. Neither end may have a reason to close that link
     * again.
     */
    private Stream<Option> optional(Predicate<Option> isUseful) {
        long lanLinks = count(LinkProfile.LAN);
        long bluetoothLinks = count(LinkProfile.BLUETOOTH_LE);
        return relayed.stream()
                .filter(option -> (ChooserSettings.isBluetooth(option.profile()) ? bluetoothLinks : lanLinks)
                                < trimDegree(option.profile())
                        && isBelowTrimDegree(option)
                        && !option.peer().hasDeclined(nowMs)
                        && isUseful.test(option));
    }

    private boolean isBelowTrimDegree(Option option) {
        return topology.degree(option.node()) < trimDegree(option.profile());
    }

    private static @Nullable Move best(Stream<Option> options) {
        return first(options, BEST_FIRST);
    }

    private static @Nullable Move first(Stream<Option> options, Comparator<Option> order) {
        return options.min(order).map(option -> new Dial(option.peer())).orElse(null);
    }

    // ---- closing

    /** The costs of closing a link, in ascending order. */
    private enum Loss {
        NOTHING,
        POSSIBLE_OVERLAP,
        LONG_DETOUR,
        /** The two peers would lose their path, or the flow of documents between them. */
        NEEDED,
        FORCED
    }

    private record Closable(Neighbor neighbor, Loss loss, int degree) {}

    private @Nullable Move overLimit() {
        for (LinkProfile profile : List.of(LinkProfile.LAN, LinkProfile.BLUETOOTH_LE)) {
            if (count(profile) > settings.limit(profile)) {
                return drop(profile, Loss.FORCED, ChooserSettings.limitName(profile) + " was lowered");
            }
        }
        return null;
    }

    /**
     * Proposes a link to close. That needs the whole graph, or a peer would mistake the dropped neighbor for an
     * outsider, and dial it again.
     */
    private @Nullable Move trim() {
        for (LinkProfile profile : List.of(LinkProfile.BLUETOOTH_LE, LinkProfile.LAN)) {
            if (settings.seesWholeMesh() && count(profile) > trimDegree(profile)) {
                Loss lossMax = isShuttingOut ? Loss.LONG_DETOUR : Loss.POSSIBLE_OVERLAP;
                Move move = drop(profile, lossMax, "other links of the mesh connect the two peers");
                if (move != null) {
                    return move;
                }
            }
        }
        return null;
    }

    private @Nullable Move drop(LinkProfile profile, Loss lossMax, String reason) {
        return ChooserSettings.counted(neighbors, profile).stream()
                .map(this::closable)
                .filter(link -> link.loss().compareTo(lossMax) <= 0)
                .min(Comparator.comparing(Closable::loss)
                        .thenComparingInt(link -> -link.degree())
                        .thenComparingLong(link ->
                                DiscoveredPeer.edgeHash(self, link.neighbor().key())))
                .map(link -> new Drop(link.neighbor().key(), reason))
                .orElse(null);
    }

    private Closable closable(Neighbor neighbor) {
        int node = topology.number(neighbor.key());
        Loss loss = neighbor.kind() == Neighbor.Kind.FORCED ? Loss.FORCED : lossOfLinkTo(node);
        return new Closable(neighbor, loss, node == MeshTopology.ABSENT ? 1 : topology.degree(node));
    }

    private Loss lossOfLinkTo(int node) {
        MeshPaths remaining = paths.withoutLinkTo(node);
        int hops = remaining.hopsTo(node);
        if (hops == MeshTopology.ABSENT || remaining.needsLinkTo(node)) {
            return Loss.NEEDED;
        }
        if (TransportThreshold.DETOUR_HOPS.isExceededBy(hops)) {
            return Loss.LONG_DETOUR;
        }
        return remaining.wantsLinkTo(node) ? Loss.POSSIBLE_OVERLAP : Loss.NOTHING;
    }

    // ---- degrees

    private int count(LinkProfile profile) {
        return ChooserSettings.counted(neighbors, profile).size();
    }

    /**
     * Returns the degree above which links are closed. It is below the hard limit, so that a newcomer finds capacity.
     */
    private long trimDegree(LinkProfile profile) {
        if (ChooserSettings.isBluetooth(profile) && settings.avoidsRedundantBluetooth()) {
            return 0;
        }
        return Math.clamp(settings.limit(profile) - 1, 0, TRIM_DEGREE);
    }

    private long targetDegree() {
        return Math.min(TARGET_DEGREE, Math.max(trimDegree(LinkProfile.LAN), trimDegree(LinkProfile.BLUETOOTH_LE)));
    }
}
