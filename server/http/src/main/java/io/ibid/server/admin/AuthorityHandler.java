package io.ibid.server.admin;

import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.auth.DeviceCredentials;
import io.ibid.server.auth.KeyRotation;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.routing.Exchange;
import java.security.cert.CertificateEncodingException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Shows, rotates and retires the CA and the signing key of a database. */
public final class AuthorityHandler {
    private final PerDatabase<DeviceCredentials> credentials;
    private final AuditLog audit;
    private final InstantSource clock;

    private final Runnable afterRotation;

    /**
     * Creates the handler.
     *
     */
    public AuthorityHandler(
            PerDatabase<DeviceCredentials> credentials, AuditLog audit, InstantSource clock, Runnable afterRotation) {

        this.credentials = credentials;
        this.audit = audit;
        this.clock = clock;

        this.afterRotation = afterRotation;
    }

    public void show(Exchange exchange) {
        exchange.sendJson(200, describe(rotation(exchange).authorities()));
    }

    public void rotate(Exchange exchange) {

        Authorities rotated = rotation(exchange).rotate(clock.instant().truncatedTo(ChronoUnit.SECONDS));
        afterRotation.run();
        respond(exchange, "authority.rotate", rotated);
    }

    public void retire(Exchange exchange) {
        respond(exchange, "authority.retire", rotation(exchange).retire());
    }

    private KeyRotation rotation(Exchange exchange) {
        return credentials.of(exchange.database()).rotation();
    }

    private void respond(Exchange exchange, String action, Authorities authorities) {
        audit.record(
                exchange,
                action,
                Value.Struct.builder()
                        .put("generation", Value.of(authorities.generation()))
                        .put("fingerprint", fingerprint(authorities.current()))
                        .build());
        exchange.sendJson(200, describe(authorities));
    }

    private static Value.Struct describe(Authorities authorities) {
        return Value.Struct.builder()
                .put("state", Value.of(authorities.previous() == null ? "stable" : "overlap"))
                .put("generation", Value.of(authorities.generation()))
                .put(
                        "rotatedAt",
                        authorities.rotatedAt() == null
                                ? Value.NULL
                                : Value.of(authorities.rotatedAt().toString()))
                .put("fingerprint", fingerprint(authorities.current()))
                .put("previousFingerprint", fingerprint(authorities.previous()))
                .put("certificate", Value.of(Pem.of(authorities.current().certificate())))
                .build();
    }

    /** Returns the SHA-256 of the certificate. */
    private static Value fingerprint(@Nullable CertificateAuthority authority) {
        try {
            return authority == null
                    ? Value.NULL
                    : Value.of(HexFormat.of()
                            .formatHex(Sha256.digest()
                                    .digest(authority.certificate().getEncoded())));
        } catch (CertificateEncodingException e) {
            throw new AssertionError("a certificate that was parsed cannot be encoded", e);
        }
    }
}
