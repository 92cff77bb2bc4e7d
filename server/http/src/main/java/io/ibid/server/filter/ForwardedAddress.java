package io.ibid.server.filter;

import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Takes the address of a client behind trusted proxies from {@code X-Forwarded-For}. Each proxy appends the address
 * that it saw, and a client can put anything before that. So the list is read from its end, for as long as each entry
 * was written by a trusted proxy.
 */
public final class ForwardedAddress implements Filter {
    /** Some proxies append the port: {@code 192.0.2.1:5000}, {@code [2001:db8::1]:5000}. */
    private static final Pattern WITH_PORT = Pattern.compile("^(?:\\[(.*)\\]|([^:]*))(?::[0-9]+)?$");

    private final List<Network> proxies;

    public ForwardedAddress(List<Network> proxies) {
        this.proxies = List.copyOf(proxies);
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        exchange.setClientAddress(
                client(exchange.clientAddress(), exchange.request().headers()));
        next.run();
    }

    InetAddress client(InetAddress connected, Headers headers) {
        return client(connected, String.join(",", headers.all(HeaderNames.X_FORWARDED_FOR, List::of)));
    }

    InetAddress client(InetAddress connected, String forwardedFor) {
        InetAddress client = connected;
        for (String hop : List.of(forwardedFor.split(",", -1)).reversed()) {
            InetAddress reported = isProxy(client)
                    ? Network.literal(WITH_PORT.matcher(hop.strip()).replaceFirst("$1$2"))
                    : null;
            if (reported == null) {
                break;
            }
            client = reported;
        }
        return client;
    }

    private boolean isProxy(InetAddress address) {
        return proxies.stream().anyMatch(network -> network.contains(address));
    }
}
