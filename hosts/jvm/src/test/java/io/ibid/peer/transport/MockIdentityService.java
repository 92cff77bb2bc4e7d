package io.ibid.peer.transport;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.link.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Answers logins on loopback with certificates of a real CA, for whatever grant a test chooses. It does not sync. */
public final class MockIdentityService implements AutoCloseable {
    static final long HOUR_MS = 3_600_000;

    final CertificateAuthority authority;
    final MockServer http = new MockServer(path -> "");
    final ServerAddress address = ServerAddress.parse(http.url());

    MockIdentityService(Path folder) throws IOException {
        Files.createDirectories(folder.resolve(CertificateAuthority.FILE).getParent());
        authority = CertificateAuthority.open(folder, "shop", DataCipher.NONE);
    }

    /** Valid for an hour from this time on. */
    public static Grant grant(Permissions permissions, long issuedAtMs) {
        return new Grant("anna", permissions, Value.Struct.EMPTY, false, issuedAtMs, issuedAtMs + HOUR_MS);
    }

    /**
     * From now on, every login succeeds with a new credential for this peer, whose stated lifetime is {@code seconds}.
     */
    void accept(String peerKey, Grant grant, long seconds) {
        http.responses = path -> {
            if (!path.contains("/auth/")) {
                return MockServer.response("503 Service Unavailable", "");
            }
            Value.Struct.Builder answer = Value.Struct.builder()
                    .put("challenge", Value.of("c"))
                    .put("jwt", Value.of(UUID.randomUUID().toString()))
                    .put("userID", Value.of(grant.userId()))
                    .put("expirationSeconds", Value.of(seconds));
            return MockServer.response(
                    "200 OK",
                    Json.write(authority
                            .issue(PeerKey.parse(peerKey), grant)
                            .addTo(answer)
                            .build()));
        };
    }

    void logIn(OpenDatabase device, String provider, Grant grant) throws IOException {
        accept(device.peerKey(), grant, HOUR_MS / 1_000);
        device.sync().logins().login(address, provider, "the secret token");
    }

    void logIn(OpenDatabase device, String provider) throws IOException {
        logIn(device, provider, grant(Permissions.ALL, System.currentTimeMillis()));
    }

    @Override
    public void close() throws IOException {
        http.close();
    }
}
