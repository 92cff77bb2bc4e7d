package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.MockIdentityService;
import io.ibid.peer.transport.TestKeys;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateAuthorityTest {
    private final PeerKey device = PeerKey.of(TestKeys.point(TestKeys.device()));

    @TempDir
    Path folder;

    private Path file;
    private CertificateAuthority authority;

    @BeforeEach
    void create() throws IOException {
        file = folder.resolve(CertificateAuthority.FILE);
        Files.createDirectories(file.getParent());
        authority = CertificateAuthority.open(folder, "shop", DataCipher.NONE);
    }

    @Test
    void a_damaged_authority_is_reported_instead_of_replaced() throws IOException {
        assertThat(CertificateAuthority.open(folder, "shop", DataCipher.NONE).certificate())
                .isEqualTo(authority.certificate());
        String whole = Files.readString(file);
        String certificate = Pem.of(authority.certificate());
        for (String damaged : new String[] {
            "", whole.substring(0, whole.length() - 60), certificate, SharedKey.generatePem() + certificate
        }) {
            Files.writeString(file, damaged);
            assertThatThrownBy(() -> CertificateAuthority.open(folder, "shop", DataCipher.NONE))
                    .hasMessageContaining(file + " is damaged");
        }
    }

    @Test
    void a_certificate_vouches_for_one_grant() throws CertificateException {
        PeerCredential issued = authority.issue(device, MockIdentityService.grant(Permissions.ALL, 1_000));
        assertThat(PeerCredential.read(issued.addTo(Value.Struct.builder()).build()))
                .isEqualTo(issued);

        Identity local = new Identity(Identity.Mode.CERTIFIED, issued, true);
        Proof proof = new Proof.ByCertificate(issued.certificate(), issued, local);
        assertThatThrownBy(() -> proof.authenticate(device.bytes(), true, Grant.SERVER.encode()))
                .hasMessageContaining("not those of the certificate");
        assertThatThrownBy(() -> proof.authenticate(
                        TestKeys.point(TestKeys.device()), false, issued.grant().encode()))
                .hasMessageContaining("does not match the certificate");
    }

    @Test
    void a_grant_that_does_not_fit_into_hello_is_refused_with_the_limit() {
        Grant huge =
                new Grant("x".repeat(Limits.CREDENTIAL_BYTES_MAX), Permissions.ALL, Value.Struct.EMPTY, false, 1, 2);
        assertThatThrownBy(() -> authority.issue(device, huge))
                .hasMessageContaining("at most " + Limits.CREDENTIAL_BYTES_MAX);
    }

    @Test
    void an_unusable_ca_file_is_named_with_the_cause() throws IOException {
        Path ca = folder.resolve("ca.pem");
        assertThatThrownBy(() -> TrustedCertificates.read(ca)).hasMessageContaining(ca + ": no such file");
        Files.writeString(ca, SharedKey.generatePem());
        assertThatThrownBy(() -> TrustedCertificates.read(ca)).hasMessageContaining("no PEM certificate");
        String pem = Pem.of(authority.certificate());
        Files.writeString(ca, pem + pem.substring(0, 100) + pem.substring(100 + 2 * 65));
        assertThatThrownBy(() -> TrustedCertificates.read(ca)).hasMessageContaining("a damaged certificate");
        Files.writeString(ca, "\uFEFFa comment\r\n" + pem.replace("\n", "\r\n"));
        assertThat(TrustedCertificates.read(ca)).isNotNull();
    }
}
