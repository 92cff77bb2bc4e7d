package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.MockIdentityService;
import io.ibid.peer.transport.TestKeys;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProofTest {
    @TempDir
    Path directory;

    private CertificateAuthority authority(String name) throws IOException {
        Files.createDirectories(directory.resolve(name).resolve("ditto_auth"));
        return CertificateAuthority.open(directory.resolve(name), "shop", DataCipher.NONE);
    }

    private static PeerKey newPeer() {
        return PeerKey.of(TestKeys.point(TestKeys.device()));
    }

    @Test
    void a_renewal_needs_a_matching_certificate_of_our_authority() throws IOException {
        CertificateAuthority authority = authority("ours");
        PeerKey peer = newPeer();
        long nowMs = System.currentTimeMillis();
        Grant first = MockIdentityService.grant(Permissions.ALL, nowMs - 1_000);
        Grant second = MockIdentityService.grant(Permissions.ALL, nowMs);
        PeerCredential own = authority.issue(newPeer(), first);
        PeerCredential shown = authority.issue(peer, first);
        Proof proof =
                new Proof.ByCertificate(shown.certificate(), own, new Identity(Identity.Mode.CERTIFIED, own, true));

        byte[] renewal = Proof.ByCertificate.renewal(authority.issue(peer, second));
        assertThat(proof.authenticate(peer.bytes(), false, renewal)).isEqualTo(second);

        assertRejected(proof, peer, Arrays.copyOf(renewal, 100), "damaged");
        assertRejected(
                proof, peer, Proof.ByCertificate.renewal(authority("other").issue(peer, second)), "another CA");
        assertRejected(proof, peer, Proof.ByCertificate.renewal(authority.issue(newPeer(), second)), "another peer");
        PeerCredential extended = new PeerCredential(shown.certificate(), second, shown.authority());
        assertRejected(proof, peer, Proof.ByCertificate.renewal(extended), "are not those of the certificate");
    }

    private static void assertRejected(Proof proof, PeerKey peer, byte[] credential, String reason) {
        assertThatThrownBy(() -> proof.authenticate(peer.bytes(), false, credential))
                .hasMessageContaining(reason);
    }
}
