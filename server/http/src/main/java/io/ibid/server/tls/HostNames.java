package io.ibid.server.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.util.IPAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The DNS names and IP addresses that a certificate from the server's own CA is issued for. */
public final class HostNames {
    private static final Logger LOG = LoggerFactory.getLogger(HostNames.class);
    private static final Pattern DNS_NAME = Pattern.compile("(\\*\\.)?[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63})*");
    private static final Set<String> WILDCARD_ADDRESSES = Set.of("0.0.0.0", "::");

    private HostNames() {}

    /** Returns whether a certificate can name this host. A DNS name may begin with a wildcard label. */
    public static boolean isValid(String host) {
        return IPAddress.isValid(host) || DNS_NAME.matcher(host).matches();
    }

    /** Returns the configured names, the listener's host, loopback, and this machine's name and addresses. */
    static Set<String> of(String listenerHost, List<String> configured) {
        Set<String> hosts = new LinkedHashSet<>(configured);
        hosts.addAll(List.of(listenerHost.toLowerCase(Locale.ROOT), "localhost", "127.0.0.1", "::1"));
        try {
            NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLinkLocalAddress() && !address.isLoopbackAddress())
                    .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
                    .forEach(hosts::add);
            InetAddress machine = InetAddress.getLocalHost();
            hosts.add(machine.getHostName().toLowerCase(Locale.ROOT));
            hosts.add(machine.getCanonicalHostName().toLowerCase(Locale.ROOT));
        } catch (IOException e) {
            LOG.warn(
                    "Cannot find this machine's name for its TLS certificate: {}. Add it with --tls-name",
                    e.getMessage());
        }
        hosts.removeIf(host -> WILDCARD_ADDRESSES.contains(host) || !isValid(host));
        return hosts;
    }
}
