package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A login that arrives while the previous login is still evicting the documents that it may not read. */
class SupersededLoginTest {

    private static final int DOCUMENTS = 100;

    /** The wider login brings back the documents that the narrower one evicts, so that sweep would never end. */
    @Test
    void a_wider_login_ends_the_sweep_of_a_narrower_one() {
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS, 1)
                .install()) {
            Shops shops = new Shops();
            shops.lab.write(
                    shops.server,
                    t -> IntStream.range(0, DOCUMENTS)
                            .forEach(i -> Lab.insert(t, AttachmentLab.PHOTOS, "b/" + i, "text", "south")));
            SimulatedPeer till = shops.device(Permissions.ALL, shops.server);
            shops.lab.run(2_000);
            shops.logIn(till, Shops.of("a"));
            shops.logIn(till, Permissions.ALL);
            shops.lab.run(3_000);
            assertThat(Lab.process(till).hasAppliedLogin()).isTrue();
            assertThat(IntStream.range(0, DOCUMENTS))
                    .allMatch(i -> Shops.text(till, "b/" + i).equals("south"));
        }
    }
}
