package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.threshold.DiscoveryThreshold.MDNS_INTERFACES;

import io.ibid.core.env.Logs;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.runtime.sync.LanStatus;
import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A network interface that can multicast, as it was at one moment. A changed address gives an unequal value.
 *
 * @param addresses in order of preference: IPv4, then IPv6, and link-local addresses last
 */
record LocalInterface(NetworkInterface device, int index, List<InetAddress> addresses) {
    private static final Logger log = Logs.of(LocalInterface.class);

    private static final Comparator<InetAddress> PREFERENCE = Comparator.comparing(InetAddress::isLinkLocalAddress)
            .thenComparing(address -> address instanceof Inet6Address)
            .thenComparing(InetAddress::getHostAddress);

    /** The usual names of the bridges and ports of containers and virtual machines. */
    private static final Pattern FOR_GUESTS =
            Pattern.compile("br-[0-9a-f]{12}|(docker|podman|veth|virbr|vnet|cni|cali|lxc|lxdbr).*");

    /** The limit drops the last ones of this order. A machine's own interfaces usually have the lowest indexes. */
    private static final Comparator<LocalInterface> IMPORTANCE = Comparator.comparing(LocalInterface::isForGuests)
            .thenComparing(local -> local.addresses.stream().allMatch(InetAddress::isLinkLocalAddress))
            .thenComparingInt(LocalInterface::index);

    static List<LocalInterface> scan(InterfaceFilter filter) {
        return scan(filter, omitted -> {});
    }

    /**
     * Returns the interfaces that are up and allowed. They include loopback, so that peers on a machine without a
     * network find each other.
     *
     * @param onOmitted receives the names of the interfaces beyond the limit, if there are any
     */
    static List<LocalInterface> scan(InterfaceFilter filter, Consumer<List<String>> onOmitted) {
        try {
            List<LocalInterface> usable = NetworkInterface.networkInterfaces()
                    .filter(device -> isUsable(device, filter))
                    .map(LocalInterface::of)
                    .filter(local -> !local.addresses.isEmpty())
                    .sorted(IMPORTANCE)
                    .toList();
            int used = MDNS_INTERFACES.cap(usable.size());
            if (used < usable.size()) {
                onOmitted.accept(
                        usable.stream().skip(used).map(LocalInterface::name).toList());
            }
            return usable.subList(0, used);
        } catch (SocketException e) { // also when no interface has an address
            log.debug("Cannot list the network interfaces: {}", e.getMessage());
            return List.of();
        }
    }

    /** Point-to-point interfaces, such as VPNs and mobile data, are used only when the filter names them. */
    private static boolean isUsable(NetworkInterface device, InterfaceFilter filter) {
        try {
            return filter.allows(device.getName(), device.isLoopback())
                    && device.isUp()
                    && !device.getName().startsWith("aware_") // Wi-Fi Aware's, which ends with its own link
                    && (device.isLoopback() || device.supportsMulticast())
                    && (!device.isPointToPoint() || filter.names() != null);
        } catch (SocketException removedMeanwhile) {
            return false;
        }
    }

    /** Leaves out ::1, because Linux does not multicast IPv6 on loopback. */
    private static LocalInterface of(NetworkInterface device) {
        return new LocalInterface(
                device,
                device.getIndex(),
                device.inetAddresses()
                        .filter(address -> !(address instanceof Inet6Address && address.isLoopbackAddress()))
                        .sorted(PREFERENCE)
                        .toList());
    }

    String name() {
        return device.getName();
    }

    private boolean isForGuests() {
        return FOR_GUESTS.matcher(name()).matches();
    }

    LanStatus.Network status(boolean hearsItself, @Nullable String error) {
        return new LanStatus.Network(
                name(),
                addresses.stream().anyMatch(InetAddress::isLoopbackAddress),
                addresses.stream().map(InetAddress::getHostAddress).toList(),
                hearsItself,
                error);
    }

    boolean has(Class<? extends InetAddress> family) {
        return addresses.stream().anyMatch(family::isInstance);
    }

    /** Whether the address is in one of this interface's subnets. */
    boolean isOnLink(InetAddress remote) {
        return device.getInterfaceAddresses().stream().anyMatch(subnet -> contains(subnet, remote.getAddress()));
    }

    private static boolean contains(InterfaceAddress subnet, byte[] remote) {
        byte[] own = subnet.getAddress().getAddress();
        int hostBits = own.length * Byte.SIZE - subnet.getNetworkPrefixLength();
        return own.length == remote.length
                && new BigInteger(1, own).xor(new BigInteger(1, remote)).bitLength() <= hostBits;
    }
}
