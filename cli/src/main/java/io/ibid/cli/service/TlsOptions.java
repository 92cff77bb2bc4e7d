package io.ibid.cli.service;

import io.ibid.server.tls.HostNames;
import io.ibid.server.tls.TlsChoice;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code serve} and {@code peer} that decide whether the HTTP port uses TLS, and with which certificate.
 */
final class TlsOptions {
    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description =
                    "PEM certificate chain of the HTTP port, reloaded when it changes. Default: a certificate from"
                            + " this server's own CA, which clients trust with --ca DIR/ca.pem.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "PEM private key of --tls-cert.")
    private @Nullable Path key;

    @Option(names = "--tls", description = "Use TLS on a loopback address too. On other addresses it is the default.")
    private boolean onLoopback;

    @Option(
            names = "--tls-name",
            paramLabel = "HOST",
            description = "A DNS name or IP address for the certificate from the server's own CA, besides those of this"
                    + " machine. Implies --tls. Repeatable.")
    private List<String> names = List.of();

    @Option(
            names = "--plain-http",
            description = "Serve plain HTTP on any address, for a proxy on another host that terminates TLS.")
    private boolean plain;

    /** Returns whether any of these options was given. */
    boolean isGiven() {
        return plain || asksForTls();
    }

    private boolean asksForTls() {
        return onLoopback || certificate != null || key != null || !names.isEmpty();
    }

    /**
     * Returns the TLS of a port on this host.
     *
     * @throws CommandFailure for options that contradict each other
     */
    TlsChoice choice(String host) {
        if (plain) {
            if (asksForTls()) {
                throw CommandFailure.usage(
                        "--plain-http cannot be used with --tls, --tls-cert, --tls-key or --tls-name");
            }
            return new TlsChoice.BehindProxy();
        }
        if (certificate != null || key != null) {
            return files();
        }
        for (String name : names) {
            if (!HostNames.isValid(name)) {
                throw CommandFailure.usage("--tls-name " + name + " is not a DNS name or an IP address");
            }
        }
        return asksForTls() || TlsChoice.isExposed(host)
                ? new TlsChoice.FromOwnAuthority(names)
                : new TlsChoice.LoopbackOnly();
    }

    private TlsChoice files() {
        if (certificate == null || key == null) {
            throw CommandFailure.usage(
                    key == null ? "--tls-cert needs --tls-key FILE" : "--tls-key needs --tls-cert FILE");
        }
        if (!names.isEmpty()) {
            throw CommandFailure.usage("--tls-name cannot be used with --tls-cert, whose names are fixed");
        }
        return new TlsChoice.FromFiles(certificate, key);
    }
}
