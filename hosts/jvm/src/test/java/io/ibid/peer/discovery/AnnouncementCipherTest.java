package io.ibid.peer.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.DiscoverySecrets;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.runtime.encryption.DataCipher;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AnnouncementCipherTest {
    private static boolean finds(Authorities listener, Authorities announcer) {
        PeerKey device = announcer.current().publicKey();
        Discovery.Service service = cipher(announcer, device)
                .seal(new Announcement(device, 0, 4040, List.of(InetAddress.getLoopbackAddress())));
        return cipher(listener, device).open(service.name(), service.attributes())
                instanceof AnnouncementCipher.Readable;
    }

    private static AnnouncementCipher cipher(Authorities server, PeerKey device) {
        return new AnnouncementCipher(Membership.of(device, "shop", 0, null, server.issue(device, Grant.UNRESTRICTED)));
    }

    @Test
    void a_login_from_the_overlap_of_a_rotation_discovers_both_sides(@TempDir Path folder) throws Exception {
        Files.createDirectories(folder.resolve("ditto_auth"));
        Authorities before = Authorities.load(null, folder, "shop", DataCipher.NONE);
        Authorities during = before.rotated(Instant.EPOCH);
        Authorities after = during.retired();
        assertThat(List.of(finds(before, during), finds(during, before), finds(after, during), finds(during, after)))
                .containsOnly(true);
        assertThat(finds(before, after)).isFalse();
    }

    /** The attribute was computed with Python's cryptography package, and never changes. */
    @Test
    void the_attribute_of_a_login_keeps_its_name_and_its_bytes(@TempDir Path folder) throws Exception {
        String member = "-ccOwjmIPz9JRzRPimdUXZ9Ru-ghUht-ZZNbvdieIOxlxClVKrVp7WtwYiudpH5-KI7NKK9t8OAocBCJIN62Ph2yaeRI";
        PeerKey peer = PeerKey.of(HexFormat.of().parseHex("02" + "11".repeat(32)));
        Announcement announcement = new Announcement(peer, 7, 4040, List.of(InetAddress.getByName("10.0.0.1")));
        Files.createDirectories(folder.resolve("ditto_auth"));
        X509Certificate any =
                CertificateAuthority.open(folder, "shop", DataCipher.NONE).certificate();
        SecretKey secret = DiscoverySecrets.of(HexFormat.of().parseHex("01".repeat(32)));
        PeerCredential login = new PeerCredential(any, Grant.UNRESTRICTED, any, null, secret);
        AnnouncementCipher cipher = new AnnouncementCipher(Membership.of(peer, "shop", 7, null, login));

        Discovery.Service sealed = cipher.seal(announcement);

        assertThat(sealed.attributes()).containsOnlyKeys("member");
        assertThat(cipher.open("0123456789abcdef", Map.of("member", member)))
                .isEqualTo(new AnnouncementCipher.Readable(announcement))
                .isEqualTo(cipher.open(sealed.name(), sealed.attributes()));
    }
}
