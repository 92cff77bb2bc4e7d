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
            description =
                    "The URL of a running server or peer, such as http://127.0.0.1:4080. Default: the environment variable IBID_URL.")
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
                            + " system's CAs; for IBID_URL, the environment variable IBID_URL_CA if it is set.")
    private @Nullable Path ca;

    /**
     * Returns whether {@code --url} itself is given. Its variable does not count here, because {@code --data} wins over
     * the variable.
     */
    public boolean hasUrlOption() {
        return url != null;
    }

    public boolean hasUrl() {
        return url != null || variable("IBID_URL") != null;
    }

    /** Rejects the options that have no effect without a URL. */
    public void requireNoClientOptions() {
        if (apiKey != null || ca != null) {
            throw CommandFailure.usage((apiKey != null ? "--api-key" : "--ca") + " can only be used with --url");
        }
    }

    /**
     * Returns a client, which the caller closes.
     *
     * @param database null for the database that the URL addresses
     */
    public ApiClient connect(@Nullable String database) {
        String target = url == null ? variable("IBID_URL") : url;
        if (target == null) {
            throw CommandFailure.usage("this command needs a running server or peer; pass --url URL");
        }
        return new ApiClient(target, database, apiKey == null ? variable("IBID_API_KEY") : apiKey, trustedCa())
                .requiringSupportedRelease();
    }

    /**
     * Returns the file of the trusted CA. Its variable is not {@code IBID_CA}, because that belongs to an option of
     * {@code serve}.
     */
    private @Nullable Path trustedCa() {
        String file = ca == null && url == null ? variable("IBID_URL_CA") : null;
        return file == null ? ca : Path.of(file);
    }

    private static @Nullable String variable(String name) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? null : value;
    }
}
