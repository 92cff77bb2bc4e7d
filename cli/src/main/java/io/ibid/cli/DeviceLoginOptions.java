package io.ibid.cli;

import io.ibid.cli.config.Secret;
import io.ibid.cli.terminal.CommandFailure;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.peer.transport.Logins;
import io.ibid.peer.transport.ServerAddress;
import io.ibid.peer.transport.TrustedCertificates;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code peer} that say how it logs in at its servers, and how it recognizes them. */
final class DeviceLoginOptions {
    private static final String DEFAULT_DEV_TOKEN = "development";

    @Option(
            names = "--login",
            paramLabel = "PROVIDER:TOKEN",
            description =
                    "Log in to the --connect servers with a token for one of their providers. Other peers then need a login"
                            + " too, and may be on other machines.")
    @Secret
    private @Nullable String login;

    @Option(
            names = "--dev-token",
            paramLabel = "T",
            defaultValue = DEFAULT_DEV_TOKEN,
            description = "Development token for logging in to the --connect servers. Default: development.")
    @Secret
    private String devToken = DEFAULT_DEV_TOKEN;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "PEM file of the CA to trust for https and wss servers, such as the server's DIR/ca.pem. Default: the"
                            + " system's CAs.")
    private @Nullable Path ca;

    /** Checks the options before anything is opened, and returns what applies them to the open database. */
    Consumer<SyncControl> forServers(List<ServerAddress> servers) {
        if (servers.isEmpty() && (login != null || ca != null)) {
            throw CommandFailure.usage((login != null ? "--login" : "--ca") + " can only be used with --connect URL");
        }
        if (login != null && !devToken.equals(DEFAULT_DEV_TOKEN)) {
            throw CommandFailure.usage("--login cannot be combined with --dev-token");
        }
        String text = login != null ? login : Logins.DEVELOPMENT + ":" + devToken;
        int colon = text.indexOf(':');
        if (colon <= 0) {
            throw CommandFailure.usage("--login needs a provider's name, a colon and a token: PROVIDER:TOKEN");
        }
        TrustedCertificates trust = trust();
        return sync -> {
            if (trust != null) {
                sync.trustServers(trust);
            }
            servers.forEach(server -> sync.logins().use(server, text.substring(0, colon), text.substring(colon + 1)));
        };
    }

    private @Nullable TrustedCertificates trust() {
        try {
            return ca == null ? null : TrustedCertificates.read(ca);
        } catch (IbidException e) {
            throw CommandFailure.usage("--ca: " + e.getMessage());
        }
    }
}
