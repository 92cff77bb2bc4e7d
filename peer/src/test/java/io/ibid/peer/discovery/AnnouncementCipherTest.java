package io.ibid.peer.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.peer.encryption.DataCipher;
import io.ibid.peer.transport.tls.Authorities;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AnnouncementCipherTest {
    private static boolean finds(Authorities listener, Authorities announcer) {
        PeerKey device = announcer.current().publicKey();
        Discovery.Service service = cipher(announcer, device)
                .seal(new Announcement(device, 0, 4040, List.of(InetAddress.getLoopbackAddress())), null);
        return cipher(listener, device).open(service.name(), service.attributes())
                instanceof AnnouncementCipher.Readable;
    }

    private static AnnouncementCipher cipher(Authorities server, PeerKey device) {
        return new AnnouncementCipher(Membership.of(device, "shop", 0, null, server.issue(device, Grant.UNRESTRICTED)));
    }

    @Test
    void a_login_from_the_overlap_of_a_rotation_finds_both_sides_and_is_found_by_them(@TempDir Path folder)
            throws Exception {
        Files.createDirectories(folder.resolve("ditto_auth"));
        Authorities before = Authorities.load(null, folder, "shop", DataCipher.NONE);
        Authorities during = before.rotated(Instant.EPOCH);
        Authorities after = during.retired();
        assertThat(List.of(finds(before, during), finds(during, before), finds(after, during), finds(during, after)))
                .containsOnly(true);
        assertThat(finds(before, after)).isFalse();
    }
}
