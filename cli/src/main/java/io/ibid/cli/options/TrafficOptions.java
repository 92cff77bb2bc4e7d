package io.ibid.cli.options;

import io.ibid.server.ServerOptions;
import io.ibid.server.admission.Rate;
import io.ibid.server.filter.Cors;
import io.ibid.server.filter.Network;
import io.ibid.server.filter.TrafficPolicy;
import io.ibid.server.http.Limits;
import io.ibid.transfer.message.CommandFailure;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code serve} and {@code peer} that limit the requests to the HTTP port: their origin, their rate and
 * their size.
 */
public final class TrafficOptions {
    private static final Pattern SIZE = Pattern.compile("([1-9][0-9]{0,11}) ?(?:([kmg])(?:i?b)?|b)?");

    /** The highest limit for a body, which is held in one array and needs a multiple of its size when parsed. */
    private static final long BODY_BYTES_MAX = 512L << 20;

    private static final long STREAMED_BYTES_MAX = 64L << 30;

    @Option(
            names = "--cors-origin",
            paramLabel = "ORIGIN",
            description =
                    "An origin whose web pages may call the API and sync, such as https://app.example.com, or none."
                            + " Repeatable. Default: * (all).")
    private List<String> origins = List.of();

    @Option(
            names = "--rate-limit-key",
            paramLabel = "RATE",
            description = "Requests that one API key may make, such as 100/s, 600/m or 5/10s. Default: no limit.")
    private @Nullable String keyRate;

    @Option(
            names = "--rate-limit-address",
            paramLabel = "RATE",
            description =
                    "Requests that one client address may make, logins and wrong keys included. Default: no limit.")
    private @Nullable String addressRate;

    @Option(
            names = "--trusted-proxy",
            paramLabel = "CIDR",
            description =
                    "The address or network of a proxy whose X-Forwarded-For header names the client. Repeatable.")
    private List<String> proxies = List.of();

    @Option(names = "--max-body", paramLabel = "SIZE", description = "The largest request body. Default: 16MiB.")
    private @Nullable String body;

    @Option(names = "--max-result", paramLabel = "SIZE", description = "The largest result of a query. Default: 64MiB.")
    private @Nullable String result;

    @Option(
            names = "--max-attachment",
            paramLabel = "SIZE",
            description = "The largest attachment that is uploaded over HTTP. Default: 100MiB.")
    private @Nullable String attachment;

    @Option(
            names = "--request-timeout",
            paramLabel = "SECONDS",
            description = "The time for which a statement may run. Default: 30.")
    private @Nullable Integer timeoutSeconds;

    /** Returns whether any of these options was given. */
    public boolean isGiven() {
        return !origins.isEmpty()
                || !proxies.isEmpty()
                || Stream.of(keyRate, addressRate, body, result, attachment, timeoutSeconds)
                        .anyMatch(Objects::nonNull);
    }

    public void configure(ServerOptions server) {
        server.traffic(new TrafficPolicy(
                allowedOrigins(),
                proxies.stream().map(TrafficOptions::network).toList(),
                rate("--rate-limit-address", addressRate),
                rate("--rate-limit-key", keyRate)));
        server.limits(Limits.of(
                bytes("--max-body", body, BODY_BYTES_MAX),
                bytes("--max-result", result, STREAMED_BYTES_MAX),
                bytes("--max-attachment", attachment, STREAMED_BYTES_MAX),
                timeoutMs()));
    }

    private List<String> allowedOrigins() {
        if (origins.equals(List.of("none"))) {
            return List.of();
        }
        for (String origin : origins) {
            if (!origin.equals(Cors.ANY) && !Cors.isOrigin(origin)) {
                throw CommandFailure.usage("--cors-origin " + origin
                        + " is not an origin; use a scheme and a host without a path, such as https://app.example.com");
            }
        }
        return origins.isEmpty() ? TrafficPolicy.DEFAULT.origins() : origins;
    }

    private static Network network(String text) {
        Network network = Network.parse(text);
        if (network == null) {
            throw CommandFailure.usage(
                    "--trusted-proxy " + text + " is not an IP address or a network such as 10.0.0.0/8");
        }
        return network;
    }

    private static @Nullable Rate rate(String option, @Nullable String text) {
        Rate rate = text == null ? null : Rate.parse(text);
        if (text != null && rate == null) {
            throw CommandFailure.usage(option + " " + text + " is not a rate such as 100/s, 600/m or 5/10s");
        }
        return rate;
    }

    public static @Nullable Long bytes(String option, @Nullable String text, long max) {
        if (text == null) {
            return null;
        }
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            throw CommandFailure.usage(option + " " + text + " is not a size such as 65536, 512KiB, 16MiB or 2GiB");
        }
        int shift = size.group(2) == null ? 0 : 10 * ("kmg".indexOf(size.group(2)) + 1);
        long count = Long.parseLong(size.group(1));
        if (count > max >> shift) {
            throw CommandFailure.usage(option + " " + text + " is too large; the maximum is " + (max >> 20) + "MiB");
        }
        return count << shift;
    }

    private @Nullable Long timeoutMs() {
        if (timeoutSeconds == null) {
            return null;
        }
        if (timeoutSeconds < 1) {
            throw CommandFailure.usage("--request-timeout " + timeoutSeconds + " is too short; use at least 1");
        }
        return TimeUnit.SECONDS.toMillis(timeoutSeconds);
    }
}
