package io.ibid.server.forward;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Guesses the address under which other machines reach this one. */
final class MachineAddress {
    private MachineAddress() {}

    /**
     * Returns the address of the machine's name. If that is a loopback address, as on Debian, it returns the first
     * address of an interface, preferring IPv4 to IPv6.
     */
    static InetAddress find() throws SocketException {
        List<InetAddress> candidates = new ArrayList<>();
        List<NetworkInterface> interfaces = NetworkInterface.networkInterfaces()
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .toList();
        for (NetworkInterface network : interfaces) {
            if (network.isUp()) {
                network.inetAddresses()
                        .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                        .forEach(candidates::add);
            }
        }
        InetAddress named = ofName();
        return candidates.stream()
                .min(Comparator.comparing((InetAddress address) -> !address.equals(named))
                        .thenComparing(address -> !(address instanceof Inet4Address)))
                .orElse(InetAddress.getLoopbackAddress());
    }

    private static @Nullable InetAddress ofName() {
        try {
            return InetAddress.getLocalHost();
        } catch (UnknownHostException nameHasNoAddress) {
            return null;
        }
    }
}
