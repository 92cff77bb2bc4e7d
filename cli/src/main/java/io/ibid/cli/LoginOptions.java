package io.ibid.cli;

import io.ibid.cli.config.Secret;
import io.ibid.server.ServerOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code serve} that say how devices log in. */
final class LoginOptions {
    @Option(
            names = "--dev-token",
            paramLabel = "T",
            description =
                    "Development token that devices must present to log in and sync over the HTTP port. Default: any token is accepted.")
    @Secret
    private @Nullable String devToken;

    void configure(ServerOptions server) {
        server.developmentToken(devToken);
    }
}
