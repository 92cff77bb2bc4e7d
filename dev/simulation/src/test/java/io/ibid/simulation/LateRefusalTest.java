package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A refusal arrives after its change was given up, and after the server's version of the document has returned. */
class LateRefusalTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_late_refusal_holds_back_no_later_commit(boolean hasRefusedCopy) {
        Shops shops = new Shops(Lab.slow(100_000));
        Lab lab = shops.lab;
        shops.put(shops.server, "price", "original");
        SimulatedPeer till = shops.device(SimulatedAuthority.permit(PHOTOS, "true", Shops.rule("sale")), shops.server);
        lab.run(2_000);
        if (hasRefusedCopy) {
            shops.put(till, "price", "evicted");
            lab.write(till, t -> Lab.evict(t, PHOTOS, "price"));
            lab.run(2_000);
        }

        // The sales keep the unit open for twenty seconds.
        lab.write(till, t -> {
            Lab.insert(t, PHOTOS, "price", "text", "changed");
            for (int i = 0; i < 2_000; i++) {
                Lab.insert(t, PHOTOS, "sale/" + i, "text", noise(i));
            }
        });
        lab.run(100);
        lab.write(till, t -> t.giveUp(PHOTOS, DocumentId.of(Value.of("price")), null));
        shops.put(till, "sale/later", "permitted");
        long later = Lab.head(till);
        lab.run(60_000);

        assertThat(Shops.text(till, "price")).isEqualTo("original");
        assertThat(Shops.notSynced(till)).isEmpty();
        assertThat(Lab.process(till).database().sync().status().hasArrived(later, null))
                .isTrue();
    }

    private static String noise(int seed) {
        byte[] bytes = new byte[500];
        new Random(seed).nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
