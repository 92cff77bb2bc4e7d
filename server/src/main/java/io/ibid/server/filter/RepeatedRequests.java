package io.ibid.server.filter;

import static io.ibid.server.threshold.ListenerThreshold.REMEMBERED_REQUEST_IDS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Role;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.UUID;

/**
 * Rejects a request whose {@code X-Ibid-Request-Id} has arrived before. A browser resends even a POST, without telling the page, when a
 * reused connection breaks before the response. That would increment a counter twice. Goes after authentication. Thread-safe.
 */
public final class RepeatedRequests implements Filter {
    private static final HeaderName REQUEST_ID = HeaderNames.create("X-Ibid-Request-Id");

    /** Digests, so that a long id takes no more memory than a short one. The oldest comes first. */
    private final SequencedSet<UUID> seen = new LinkedHashSet<>();

    @Override
    public void apply(Exchange exchange, Runnable next) {
        String id = exchange.header(REQUEST_ID);
        // A client that cannot write needs no protection, and must not displace the ids of others.
        if (id != null && exchange.principal().role().includes(Role.WRITE) && !remember(digest(exchange, id))) {
            throw new Failure(
                            409,
                            "http/repeated-request",
                            "a request with this X-Ibid-Request-Id has arrived before, so this one was not run;"
                                    + " check whether the first one has taken effect")
                    .refusal();
        }
        next.run();
    }

    private static UUID digest(Exchange exchange, String id) {
        String scoped =
                String.join("\n", exchange.databaseId(), exchange.principal().name(), id);
        return UUID.nameUUIDFromBytes(scoped.getBytes(UTF_8));
    }

    /** Returns whether the digest is new. */
    private synchronized boolean remember(UUID digest) {
        boolean isNew = seen.add(digest);
        if (REMEMBERED_REQUEST_IDS.isExceededBy(seen.size())) {
            seen.removeFirst();
        }
        return isNew;
    }
}
