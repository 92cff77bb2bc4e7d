package io.ibid.acceptance.radio;

import io.ibid.acceptance.radio.Cabin.Tablet;
import io.ibid.testbed.radio.SimulatedAir;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class ReconnectCostTest {
    /**
     * The test repeats the reconnect, because the first sync may still be in flight, and a side that dials for the
     * first time has no ticket.
     */
    @Test
    void a_known_neighbour_delivers_an_order_for_under_2_kb_after_its_link_broke(@TempDir Path folder) {
        try (Cabin cabin = new Cabin(folder, SimulatedAir.Physics.FAST)) {
            Tablet one = cabin.tablet("one", 0).start();
            Tablet other = cabin.tablet("other", 5).start();
            one.send("first", other);
            Wait.until(
                    () -> {
                        long before =
                                one.adapter().sentBytes() + other.adapter().sentBytes();
                        one.adapter().cutLinks();
                        one.send("order " + before, other);
                        return one.adapter().sentBytes() + other.adapter().sentBytes() - before;
                    },
                    bytes -> bytes < 2_000);
        }
    }
}
