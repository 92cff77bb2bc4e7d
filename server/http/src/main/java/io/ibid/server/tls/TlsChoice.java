package io.ibid.server.tls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.transport.tls.Authorities;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Whether a listener uses TLS, and with which certificate. */
public sealed interface TlsChoice {

    /** Plain HTTP. Listening on any address except loopback is an error. */
    record LoopbackOnly() implements TlsChoice {}

    /** Plain HTTP on any address, for a proxy on another host that terminates TLS. */
    record BehindProxy() implements TlsChoice {}

    /** A certificate chain and its key in PEM files. */
    record FromFiles(Path certificate, Path key) implements TlsChoice {}

    /**
     * A certificate from the main database's CA.
     *
     * @param names the hosts for which it is valid, in addition to this machine's own names and addresses
     */
    record FromOwnAuthority(List<String> names) implements TlsChoice {}

    /**
     * Loads or issues the certificate of a listener on this host. Returns null for plain HTTP.
     *
     * @throws IbidException {@code validation/invalid} for unusable files, {@code transport/identity-required} from
     *     {@link LoopbackOnly}
     */
    default @Nullable CertificateSource certificates(
            String host, Supplier<Authorities> authorities, InstantSource clock) {
        return switch (this) {
            case LoopbackOnly plain -> {
                requireLoopback(host);
                yield null;
            }
            case BehindProxy plain -> null;
            case FromFiles(Path certificate, Path key) -> new CertificateFiles(certificate, key);
            case FromOwnAuthority(List<String> names) ->
                new IssuedCertificate(authorities, HostNames.of(host, names), clock);
        };
    }

    /**
     * Returns whether other machines can reach a listener on this host. Returns false for an unknown host, which the
     * listener reports itself.
     */
    static boolean isExposed(String host) {
        try {
            return !InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static void requireLoopback(String host) {
        if (isExposed(host)) {
            throw new IbidException(
                    ErrorCode.TRANSPORT_IDENTITY_REQUIRED,
                    "refusing to serve plain HTTP on " + host
                            + ", which other machines can reach; set tlsCertificatePath and"
                            + " tlsKeyPath, or listen on a loopback address");
        }
    }
}
