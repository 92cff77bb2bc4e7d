package io.ibid.peer.discovery;

import static io.ibid.peer.threshold.DiscoveryThreshold.ANNOUNCEMENT_TTL_MS;
import static io.ibid.peer.threshold.DiscoveryThreshold.FOREIGN_ANNOUNCEMENTS;
import static io.ibid.peer.threshold.DiscoveryThreshold.NEIGHBOUR_ANNOUNCEMENTS;

import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.Threshold;
import io.ibid.peer.discovery.AnnouncementCipher.Readable;
import io.ibid.peer.discovery.AnnouncementCipher.Unreadable;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.runtime.sync.LanStatus;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Creates this peer's announcements, and classifies those of others as neighbours or foreigners. Each class has its own
 * bounded table, so announcements from outside the mesh cannot crowd out a neighbour. Thread-safe.
 */
public final class NeighbourTable implements Discovery.Client {
    private record Key(String network, String name) {}

    private record Sighting(String network, Announcement announcement) {}

    private final Membership membership;
    private final int port;
    private final AnnouncementCipher cipher;
    private final LongSupplier monotonicMs;
    private final Runnable onChange;
    private final AtomicBoolean hasNetworkChanged = new AtomicBoolean();
    private final ExpiringMap<Key, Sighting> neighbours = new ExpiringMap<>(NEIGHBOUR_ANNOUNCEMENTS);
    private final ExpiringMap<String, Sighting> otherSyncGroups = new ExpiringMap<>(FOREIGN_ANNOUNCEMENTS);
    private final ExpiringMap<String, Unreadable> otherDatabases = new ExpiringMap<>(FOREIGN_ANNOUNCEMENTS);
    private final ExpiringMap<String, Unreadable> otherCredentials = new ExpiringMap<>(FOREIGN_ANNOUNCEMENTS);

    /** The port is announced in clear only on an interface with one of these addresses. Empty allows all interfaces. */
    private Set<String> portHosts = Set.of();

    /** The addresses of the announcements that have withheld the port. */
    private final Set<String> withheldHosts = new HashSet<>();

    /**
     * @param port the TCP port to announce
     * @param onChange runs when a neighbour's announcement arrives or is withdrawn, but not when it expires; must not
     *     block
     */
    public NeighbourTable(Membership membership, int port, LongSupplier monotonicMs, Runnable onChange) {
        this.membership = membership;
        this.port = port;
        this.cipher = new AnnouncementCipher(membership);
        this.monotonicMs = monotonicMs;
        this.onChange = onChange;
    }

    @Override
    public synchronized Discovery.Service describe(List<InetAddress> addresses) {
        hasNetworkChanged.set(true);
        List<InetAddress> announced = AnnouncedAddresses.choose(addresses);
        Discovery.Service service =
                cipher.seal(new Announcement(membership.self(), membership.syncGroup(), port, announced));
        Set<String> hosts = addresses.stream()
                .map(address -> withoutScope(address.getHostAddress()))
                .collect(Collectors.toSet());
        if (portHosts.isEmpty()
                || addresses.stream().anyMatch(InetAddress::isLoopbackAddress)
                || !Collections.disjoint(hosts, portHosts)) {
            return service;
        }
        withheldHosts.addAll(hosts);
        onChange.run();
        return new Discovery.Service(service.name(), 0, service.attributes());
    }

    /** Returns the IP addresses by which other machines reach this one. */
    public static Set<String> hostsOf(List<LanStatus.Network> networks) {
        return networks.stream()
                .filter(network -> !network.isLoopback())
                .flatMap(network -> network.addresses().stream())
                .map(NeighbourTable::withoutScope)
                .collect(Collectors.toSet());
    }

    private static String withoutScope(String host) {
        return host.replaceFirst("%.*", "");
    }

    /**
     * Sets the addresses with which the port may be announced in clear. An interface with none of them may be on
     * another network, so only members can read the port there. See {@link NeighbourFile#moveTo}.
     *
     * @return whether the announcements must be created again
     */
    public synchronized boolean showPortWith(Set<String> hosts) {
        portHosts = hosts;
        boolean isOutdated = !Collections.disjoint(hosts, withheldHosts);
        if (isOutdated) {
            withheldHosts.clear();
        }
        return isOutdated;
    }

    /** Returns whether an interface has come up or changed, or the device has woken, since the last call. */
    public boolean takeNetworkChange() {
        return hasNetworkChanged.getAndSet(false);
    }

    @Override
    public void onAnnounced(String network, String name, Map<String, String> attributes, long ttlMs) {
        Key key = new Key(network, name);
        boolean hasChanged = ttlMs == 0 && attributes.isEmpty()
                ? withdraw(key)
                : file(key, cipher.open(name, attributes), ANNOUNCEMENT_TTL_MS.cap(ttlMs));
        if (hasChanged) {
            onChange.run();
        }
    }

    /**
     * Removes a service by its name, and returns whether it was a neighbour's. Demanding its attributes would protect
     * nothing, because whoever hears the random name can repeat them too.
     */
    private synchronized boolean withdraw(Key key) {
        otherSyncGroups.remove(key.name());
        otherDatabases.remove(key.name());
        otherCredentials.remove(key.name());
        return neighbours.remove(key);
    }

    /** Records an announcement in its table, and returns whether the neighbours have changed. */
    private synchronized boolean file(Key key, AnnouncementCipher.Reading reading, long ttlMs) {
        long nowMs = monotonicMs.getAsLong();
        switch (reading) {
            case Unreadable reason ->
                (reason == Unreadable.OTHER_DATABASE ? otherDatabases : otherCredentials)
                        .update(key.name(), reason, nowMs, ttlMs);
            case Readable(Announcement announcement) -> {
                if (announcement.peer().equals(membership.self())) {
                    return false;
                }
                Sighting sighting = new Sighting(key.network(), announcement);
                if (announcement.syncGroup() == membership.syncGroup()) {
                    return neighbours.update(key, sighting, nowMs, ttlMs);
                }
                otherSyncGroups.update(key.name(), sighting, nowMs, ttlMs);
            }
        }
        return false;
    }

    /**
     * Returns the neighbours. Their loopback addresses come first, because those outlast changes of the network, and
     * then the most recently announced ones.
     */
    public synchronized List<Neighbour> neighbours() {
        Map<PeerKey, Set<PeerAddress>> addresses = new LinkedHashMap<>();
        neighbours.values(monotonicMs.getAsLong()).reversed().stream()
                .sorted(Comparator.comparing(
                        sighting -> !sighting.announcement().isOnLoopback()))
                .forEachOrdered(sighting -> addresses
                        .computeIfAbsent(sighting.announcement().peer(), peer -> new LinkedHashSet<>())
                        .addAll(sighting.announcement().addressesOn(sighting.network())));
        return addresses.entrySet().stream()
                .map(entry -> new Neighbour(entry.getKey(), List.copyOf(entry.getValue())))
                .toList();
    }

    /** Returns the peers of this database that announce another sync group. */
    public synchronized Set<PeerKey> peersInOtherSyncGroups() {
        return otherSyncGroups.values(monotonicMs.getAsLong()).stream()
                .map(sighting -> sighting.announcement().peer())
                .collect(Collectors.toSet());
    }

    public synchronized LanStatus.Census census() {
        long nowMs = monotonicMs.getAsLong();
        return new LanStatus.Census(
                neighbours().size(),
                otherSyncGroups.values(nowMs).stream()
                        .map(sighting -> sighting.announcement().syncGroup())
                        .distinct()
                        .sorted()
                        .toList(),
                otherDatabases.values(nowMs).size(),
                otherCredentials.values(nowMs).size());
    }

    /**
     * A bounded map whose entries expire. When it is full it rejects new keys, so a flood never displaces an entry. Not
     * thread-safe.
     */
    private static final class ExpiringMap<K, V> {
        private record Entry<V>(V value, long expiresAtMs) {}

        private final Threshold capacity;
        private final Map<K, Entry<V>> entries = new LinkedHashMap<>();

        ExpiringMap(Threshold capacity) {
            this.capacity = capacity;
        }

        /**
         * Adds or renews an entry, or removes it if {@code ttlMs} is 0. Returns whether the set of keys has changed.
         */
        boolean update(K key, V value, long nowMs, long ttlMs) {
            if (ttlMs == 0) {
                return remove(key);
            }
            if (!entries.containsKey(key) && capacity.isReachedBy(entries.size())) {
                return false;
            }
            return entries.put(key, new Entry<>(value, nowMs + ttlMs)) == null;
        }

        boolean remove(K key) {
            return entries.remove(key) != null;
        }

        /** Drops the expired entries, and returns the others in the order in which they were added. */
        List<V> values(long nowMs) {
            entries.values().removeIf(entry -> entry.expiresAtMs() <= nowMs);
            return entries.values().stream().map(Entry::value).toList();
        }
    }
}
