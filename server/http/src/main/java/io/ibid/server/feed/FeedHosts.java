package io.ibid.server.feed;

import static io.ibid.server.threshold.OperationsThreshold.FEED_HOSTS;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.database.DatabaseConfiguration;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The hosts to which the operator lets the feeds of one database send. Names are compared as strings and never
 * resolved, so another spelling of an address is rejected, and DNS cannot widen the list.
 *
 * @param patterns each is {@code HOST}, {@code *.DOMAIN} or {@code *}, in lower case, and may end with {@code :PORT}
 * @param isListed false until the operator sets a list. Until then, only the operator chooses destinations
 */
public record FeedHosts(List<String> patterns, boolean isListed) {
    static final FeedHosts UNLISTED = new FeedHosts(List.of("*"), /* isListed= */ false);

    private static final String SECTION = "feed_hosts";
    private static final Pattern VALID =
            Pattern.compile("(\\*|(\\*\\.)?[a-z0-9_-][a-z0-9_.-]{0,252}|\\[[0-9a-f:.]{2,45}])(:[1-9][0-9]{0,4})?");

    public FeedHosts(List<String> patterns) {
        this(patterns, /* isListed= */ true);
    }

    public static FeedHosts of(DatabaseConfiguration configuration) {
        return configuration.section(SECTION).get("hosts") instanceof Value.Array(List<Value> hosts)
                ? new FeedHosts(
                        hosts.stream().map(host -> ((Value.Text) host).value()).toList())
                : UNLISTED;
    }

    /**
     * Validates a request's list of hosts.
     *
     * @throws io.ibid.core.error.IbidException {@code validation/invalid}, whose message gives only the cause
     */
    static FeedHosts parse(Fields request) {
        request.allowOnly("hosts");
        if (!(request.get("hosts") instanceof Value.Array(List<Value> hosts))
                || FEED_HOSTS.isExceededBy(hosts.size())) {
            throw Fields.invalid(
                    "\"hosts\" must be a list of at most " + FEED_HOSTS.value() + " hosts; [\"*\"] allows all");
        }
        return new FeedHosts(hosts.stream().map(FeedHosts::parsePattern).toList());
    }

    private static String parsePattern(Value host) {
        String pattern = host instanceof Value.Text(String text) ? text.toLowerCase(Locale.ROOT) : "";
        if (!VALID.matcher(pattern).matches()) {
            throw Fields.invalid(Json.write(host) + " is not HOST, HOST:PORT, *.DOMAIN or *");
        }
        return pattern;
    }

    void saveTo(DatabaseConfiguration configuration) {
        configuration.update(SECTION, former -> describe());
    }

    Value.Struct describe() {
        return Value.Struct.builder()
                .put(
                        "hosts",
                        new Value.Array(patterns.stream().<Value>map(Value::of).toList()))
                .build();
    }

    /**
     * Checks that this role may choose where a feed or a connector sends.
     *
     * @throws io.ibid.server.http.Rejection 401
     */
    void requireMayChoose(Role role) {
        if (!isListed && role != Role.OPERATOR) {
            throw Failure.unauthorized("setting a destination needs the operator key, until the operator lists the"
                            + " hosts of this database with: feeds hosts --allow HOST")
                    .rejection();
        }
    }

    boolean allowsAll() {
        return patterns.contains("*");
    }

    /**
     * Returns why a feed may not send to one of these destinations, or null if it may send to all. Each is given as
     * {@code HOST:PORT}.
     */
    @Nullable
    String objection(List<String> destinations) {
        for (String destination : destinations) {
            if (patterns.stream().noneMatch(pattern -> matches(pattern, destination.toLowerCase(Locale.ROOT)))) {
                return "the operator does not let the feeds of this database send to " + destination + "; "
                        + (patterns.isEmpty() ? "no host is allowed" : "allowed are " + String.join(", ", patterns));
            }
        }
        return null;
    }

    private static boolean matches(String pattern, String destination) {
        boolean hasPort = pattern.lastIndexOf(':') > pattern.lastIndexOf(']');
        String compared = hasPort ? destination : destination.substring(0, destination.lastIndexOf(':'));
        return pattern.startsWith("*") ? compared.endsWith(pattern.substring(1)) : compared.equals(pattern);
    }
}
