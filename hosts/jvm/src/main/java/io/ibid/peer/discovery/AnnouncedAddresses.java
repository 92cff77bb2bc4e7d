package io.ibid.peer.discovery;

import static io.ibid.peer.threshold.DiscoveryThreshold.ANNOUNCED_ADDRESSES;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Chooses those addresses of an interface that fit into an announcement. */
public final class AnnouncedAddresses {
    private record Kind(boolean isIpv6, boolean isLinkLocal) {}

    private AnnouncedAddresses() {}

    /**
     * Returns the first address of each family and scope, and as many others as fit, in their given order. So the
     * link-local address, which outlasts every change of the network's prefix, is never crowded out.
     */
    public static List<InetAddress> choose(List<InetAddress> addresses) {
        int count = ANNOUNCED_ADDRESSES.cap(addresses.size());
        Set<Kind> kinds = new HashSet<>();
        Set<InetAddress> chosen = new HashSet<>();
        for (InetAddress address : addresses) {
            if (kinds.add(new Kind(address instanceof Inet6Address, address.isLinkLocalAddress()))) {
                chosen.add(address);
            }
        }
        for (InetAddress address : addresses) {
            if (chosen.size() < count) {
                chosen.add(address);
            }
        }
        return addresses.stream()
                .distinct()
                .filter(chosen::contains)
                .limit(count)
                .toList();
    }
}
