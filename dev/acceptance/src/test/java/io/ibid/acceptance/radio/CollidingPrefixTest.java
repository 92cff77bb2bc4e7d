package io.ibid.acceptance.radio;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.radio.Cabin.Tablet;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.RadioScheduler;
import io.ibid.peer.transport.tls.PublicPoint;
import io.ibid.testbed.radio.SimulatedAir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two devices whose advertisements carry the same key prefix, as one pair in eight million do. */
@Tag("long")
final class CollidingPrefixTest {
    @TempDir
    private Path folder;

    @Test
    void twins_sync_directly_or_through_a_shared_neighbour() throws Exception {
        List<KeyPair> twins = findTwins();
        try (Cabin cabin = new Cabin(folder, SimulatedAir.Physics.FAST)) {
            Tablet one = start(cabin, "one", twins.get(0));
            Tablet two = start(cabin, "two", twins.get(1));
            assertThat(one.key()).isNotEqualTo(two.key()).startsWith(two.key().substring(0, 7));
            one.send("tea", two);

            two.adapter().moveTo(20, 0);
            Tablet middle = cabin.tablet("middle", 10).start();
            two.send("coffee", one);
            middle.awaitLinks("bluetooth", 2);
        }
    }

    private Tablet start(Cabin cabin, String name, KeyPair key) throws IOException {
        cabin.tablet(name, 0).ditto().close();
        Path auth = folder.resolve(name).resolve("ditto_auth");
        Files.write(auth.resolve("device_key"), key.getPrivate().getEncoded());
        Files.write(auth.resolve("device_key.pub"), key.getPublic().getEncoded());
        return cabin.tablet(name, 0).start();
    }

    /** Finds two keys with the same prefix, which takes a few thousand attempts. */
    private static List<KeyPair> findTwins() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        Map<Integer, KeyPair> byPrefix = new HashMap<>();
        while (true) {
            KeyPair key = generator.generateKeyPair();
            KeyPair twin = byPrefix.put(
                    RadioScheduler.prefixOf(PeerKey.of(PublicPoint.of((ECPublicKey) key.getPublic()))), key);
            if (twin != null) {
                return List.of(twin, key);
            }
        }
    }
}
