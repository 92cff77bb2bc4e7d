package io.ibid.server.tls;

import static io.ibid.server.threshold.ListenerThreshold.HTTPS_CERTIFICATE_RENEWAL_MS;

import io.ibid.peer.transport.tls.Authorities;
import io.ibid.peer.transport.tls.CertificateAuthority.HostCertificate;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/**
 * A certificate from the server's own CA. It lives in memory only, and is replaced after a third of its lifetime, and
 * when the CA is rotated.
 */
public final class IssuedCertificate implements CertificateSource {
    /** A certificate is valid from before it is issued, for clients whose clocks are slow. */
    private static final Duration BACKDATING = Duration.ofDays(2);

    private final Supplier<Authorities> authorities;
    private final List<String> hosts;
    private final InstantSource clock;

    private Authorities issuer;
    private Instant issuedAt;
    private ServerCertificate current;

    /**
     * Issues the first certificate.
     *
     * @param hosts the DNS names and IP addresses under which clients reach the listener
     */
    public IssuedCertificate(Supplier<Authorities> authorities, Collection<String> hosts, InstantSource clock) {
        this.authorities = authorities;
        this.issuer = authorities.get();
        this.hosts = List.copyOf(hosts);
        this.clock = clock;
        this.issuedAt = clock.instant();
        this.current = issue(issuedAt);
    }

    @Override
    public synchronized ServerCertificate current() {
        Instant now = clock.instant();
        boolean isNotYetValid = now.isBefore(issuedAt.minus(BACKDATING)); // the clock was set back
        Authorities newest = authorities.get();
        if (isNotYetValid
                || newest.generation() != issuer.generation()
                || HTTPS_CERTIFICATE_RENEWAL_MS.isReachedBy(
                        Duration.between(issuedAt, now).toMillis())) {
            issuer = newest;
            current = issue(now);
            issuedAt = now;
        }
        return current;
    }

    private ServerCertificate issue(Instant now) {
        HostCertificate issued = issuer.issueForHosts(
                hosts, now.minus(BACKDATING), now.plusMillis(3 * HTTPS_CERTIFICATE_RENEWAL_MS.value()));
        try {
            return new ServerCertificate(issued.privateKey(), issued.chain());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot use the certificate that was issued for " + hosts, e);
        }
    }
}
