package io.ibid.cli.options;

import io.ibid.cli.client.ApiClient;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every command that talks to a running server or peer. */
public final class ServerChoice {
    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "The URL of a running server or peer, such as http://127.0.0.1:4080.")
    private @Nullable String url;

    @Option(
            names = "--api-key",
            paramLabel = "KEY",
            description = "The API key for --url. Default: the environment variable IBID_API_KEY.")
    private @Nullable String apiKey;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "PEM file of the CA to trust for an https --url, such as the server's DIR/ca.pem. Default: the"
                            + " system's CAs.")
    private @Nullable Path ca;

    public boolean hasUrl() {
        return url != null;
    }

    /** Refuses the options that mean nothing without a URL. */
    public void requireNoClientOptions() {
        if (apiKey != null || ca != null) {
            throw CommandFailure.usage((apiKey != null ? "--api-key" : "--ca") + " can only be used with --url");
        }
    }

    /**
     * A client, which the caller closes.
     *
     * @param database null: the one that the URL addresses
     */
    public ApiClient connect(@Nullable String database) {
        if (url == null) {
            throw CommandFailure.usage("this command needs a running server or peer; pass --url URL");
        }
        return new ApiClient(url, database, apiKey == null ? System.getenv("IBID_API_KEY") : apiKey, ca);
    }
}
