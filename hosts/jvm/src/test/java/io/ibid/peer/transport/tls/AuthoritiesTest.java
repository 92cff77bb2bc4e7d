package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.login.EncodedCredential;
import io.ibid.runtime.login.PemBlocks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthoritiesTest {
    private Authorities before;
    private Authorities during;
    private Authorities after;

    @BeforeEach
    void rotate(@TempDir Path folder) throws Exception {
        Files.createDirectories(folder.resolve("ditto_auth"));
        before = Authorities.load(null, folder, "shop", DataCipher.NONE);
        during = Authorities.load(before.rotated(Instant.EPOCH).encode(), folder, "shop", DataCipher.NONE);
        after = Authorities.load(during.retired().encode(), folder, "shop", DataCipher.NONE);
    }

    private static PeerKey newDevice() throws Exception {
        return PeerKey.of(
                PublicPoint.of((ECPublicKey) CertificateAuthority.newKeyPair().getPublic()));
    }

    private static PeerCredential login(Authorities server) throws Exception {
        return PeerCredential.read(server.issue(newDevice(), Grant.UNRESTRICTED)
                .addTo(Value.Struct.builder())
                .build());
    }

    private static void assertLink(PeerCredential one, PeerCredential other) throws CertificateException {
        assertThat(one.verify(other.certificate()).getPublicKey())
                .isEqualTo(other.certificate().getPublicKey());
        assertThat(other.verify(one.certificate()).getPublicKey())
                .isEqualTo(one.certificate().getPublicKey());
    }

    @Test
    void only_logins_with_a_common_authority_link() throws Exception {
        assertLink(login(before), login(during));
        assertLink(login(during), login(after));
        assertLink(login(during), login(after.rotated(Instant.EPOCH)));
        assertThatThrownBy(() -> login(after).verify(login(before).certificate()))
                .hasMessageContaining("another CA");
    }

    @Test
    void the_retired_key_gains_nothing_by_enclosing_a_genuine_certificate() throws Exception {
        PeerKey device = newDevice();
        PeerCredential genuine = after.issue(device, Grant.UNRESTRICTED);
        PeerCredential verifier = login(after);

        PeerCredential widened = before.current().issue(device, Grant.SERVER, false, null, genuine);
        assertThat(PeerCredential.certifies(verifier.verify(widened.certificate()), Grant.SERVER.encode()))
                .isFalse();

        PeerCredential borrowed = before.current().issue(newDevice(), Grant.UNRESTRICTED, false, null, genuine);
        assertThatThrownBy(() -> verifier.verify(borrowed.certificate())).hasMessageContaining("another peer");
    }

    @Test
    void logins_have_the_discovery_secret_of_each_ca_that_they_trust() throws Exception {
        PeerCredential overlap = login(during);
        assertThat(overlap.discoverySecrets())
                .containsExactly(login(before).discoverySecret(), login(after).discoverySecret())
                .doesNotHaveDuplicates()
                .doesNotContainAnyElementsOf(
                        new PeerCredential(overlap.certificate(), overlap.grant(), overlap.authority())
                                .discoverySecrets());
        assertThat(overlap.successor().discoverySecrets())
                .isEqualTo(login(after).discoverySecrets());
    }

    @Test
    void a_login_reads_alike_without_a_security_provider() throws Exception {
        for (Authorities server : List.of(before, during, after)) {
            PeerCredential issued = server.issue(newDevice(), Grant.UNRESTRICTED);
            Value.Struct fields = issued.addTo(Value.Struct.builder()).build();
            EncodedCredential encoded = EncodedCredential.read(fields);
            assertThat(encoded.authorityKeys()).isEqualTo(issued.authorityKeys());
            assertThat(encoded.addTo(Value.Struct.builder()).build()).isEqualTo(fields);
        }
    }

    @Test
    void a_damaged_certificate_fails_only_as_malformed() throws Exception {
        PeerCredential issued = login(during);
        Value.Struct fields = issued.addTo(Value.Struct.builder()).build();
        List<Throwable> failures = new ArrayList<>();
        for (int at = 0; at < issued.certificate().getEncoded().length; at++) {
            byte[] der = issued.certificate().getEncoded();
            der[at] ^= (byte) 0x84;
            Value pem = Value.of(PemBlocks.write(PemBlocks.CERTIFICATE, der));
            failures.add(catchThrowable(() ->
                    EncodedCredential.read(fields.with("certificate", pem)).attestation()));
        }
        assertThat(failures).filteredOn(Objects::nonNull).isNotEmpty().hasOnlyElementsOfType(MalformedException.class);
    }

    @Test
    void a_malformed_discovery_secret_is_named() throws Exception {
        PeerCredential issued = login(before);
        PeerCredential released = new PeerCredential(issued.certificate(), issued.grant(), issued.authority());
        assertThat(PeerCredential.read(released.addTo(Value.Struct.builder()).build()))
                .isEqualTo(released);
        for (Value secret : List.of(Value.of(1), Value.of("!"), Value.of(""), Value.of("c2hvcnQ="))) {
            Value.Struct fields = released.addTo(Value.Struct.builder())
                    .put("discoverySecrets", new Value.Array(List.of(secret)))
                    .build();
            assertThatThrownBy(() -> PeerCredential.read(fields)).hasMessageContaining("discoverySecrets must hold");
        }
    }
}
