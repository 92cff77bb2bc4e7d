package io.ibid.simulation;

import static io.ibid.simulation.CrewLab.ORDERS;
import static io.ibid.simulation.CrewLab.PURSER;
import static io.ibid.simulation.CrewLab.database;
import static io.ibid.simulation.CrewLab.total;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.value.Path;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The remembered users of an offline tablet see each other's undelivered work. Ann uses it first. */
class OfflineSwitchTest {
    private final CrewLab crew = new CrewLab(new Lab());
    private final Lab lab = crew.lab;
    private final SimulatedPeer server = crew.server;
    private final SimulatedPeer tablet = crew.tablet("ann");

    OfflineSwitchTest() {
        tablet.hasPinPad = true;
    }

    private void switchTo(String user) {
        tablet.logIn(crew.grant(user));
        lab.run(500);
    }

    private List<Undelivered> work() {
        return database(tablet).sync().status().undeliveredWork();
    }

    private void assertDelivers(String id, String total) {
        crew.connect(tablet, server);
        assertThat(total(server, id)).isEqualTo(total);
        assertThat(work()).isEmpty();
        crew.assertQuiet();
    }

    private void takeBottle() {
        List<Modification> decrement = List.of(new Modification.Increment(Path.of("total"), -1));
        lab.write(
                tablet,
                t -> assertThat(t.update(ORDERS, CrewLab.order("shared/stock").id(), decrement, Typing.FLEXIBLE))
                        .isTrue());
    }

    @Test
    void a_crew_counts_its_stock_across_offline_switches() {
        crew.connect(tablet, server);
        crew.sell(server, "shared/stock", 100);
        crew.disconnect(tablet, server);
        for (String next : List.of("bob", "ann", "cat")) {
            takeBottle();
            switchTo(next);
        }

        assertThat(total(tablet, "shared/stock")).isEqualTo("97");
        assertDelivers("shared/stock", "97");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bob", PURSER})
    void later_users_see_an_undelivered_order_that_stays_its_authors_work(String reader) {
        crew.sell(tablet, "ann/1", 300);
        for (String next : List.of("cat", reader, "cat")) {
            switchTo(next);
            assertThat(total(tablet, "ann/1")).isEqualTo("300");
            assertThat(work()).extracting(Undelivered::userId).containsExactly("ann");
        }

        assertDelivers("ann/1", "300");
    }

    @Test
    void the_next_user_sees_more_orders_than_one_signature_covers() {
        lab.write(tablet, t -> IntStream.range(0, 200).forEach(i -> Lab.insert(t, ORDERS, "ann/" + i, "total", i)));
        switchTo("bob");
        SimulatedPeer cat = crew.tablet("cat", tablet);
        lab.run(5_000);

        assertThat(IntStream.range(0, 200))
                .allMatch(i -> total(tablet, "ann/" + i).equals(i.toString()))
                .allMatch(i -> total(cat, "ann/" + i).equals(i.toString()));
        crew.assertQuiet();
    }

    @Test
    void a_power_cut_during_a_switch_only_delays_what_the_next_user_sees() {
        crew.sell(tablet, "ann/1", 300);
        tablet.logIn(crew.grant("bob"));
        while (Lab.knows(tablet, ORDERS, "ann/1")) {
            lab.time.runUntil(lab.time.nowUs() + 1);
        }
        crew.restart(tablet);
        lab.run(500);

        assertThat(total(tablet, "ann/1")).isEqualTo("300");
    }

    @Test
    void an_order_that_the_next_user_has_evicted_stays_hidden() {
        crew.sell(tablet, "ann/1", 300);
        switchTo("bob");
        lab.write(tablet, t -> Lab.evict(t, ORDERS, "ann/1"));
        crew.restart(tablet);
        lab.run(500);

        assertThat(total(tablet, "ann/1")).isEqualTo("nothing");
        assertDelivers("ann/1", "300");
    }

    @Test
    void the_next_user_does_not_see_what_its_author_may_not_write() {
        crew.sell(tablet, "bob/1", 2);
        switchTo(PURSER);

        assertThat(total(tablet, "bob/1")).isEqualTo("nothing");
    }

    @Test
    void giving_up_a_former_users_order_also_removes_it_from_the_screen() {
        crew.sell(tablet, "ann/1", 300);
        switchTo("bob");
        lab.write(tablet, t -> t.giveUp(ORDERS, CrewLab.order("ann/1").id(), "ann"));

        assertThat(total(tablet, "ann/1")).isEqualTo("nothing");
        assertDelivers("ann/1", "nothing");
    }

    @Test
    void a_user_who_may_not_read_the_order_does_not_see_it() {
        crew.sell(tablet, "ann/1", 300);
        tablet.logIn(crew.grant("dan", SimulatedAuthority.permit("notes", "true", "true"), 86_400_000));
        lab.run(500);

        assertThat(total(tablet, "ann/1")).isEqualTo("nothing");
    }

    @Test
    void a_shown_order_names_its_author_although_the_next_user_may_write_it() {
        crew.sell(tablet, "ann/1", 300);
        switchTo(PURSER);
        assertDelivers("ann/1", "300");

        assertThat(crew.entries(tablet, server))
                .isNotEmpty()
                .allMatch(entry -> entry.signature() != null
                        && entry.signature().signerId() == VersionSignature.signerIdOf(tablet.peerKey(), "ann"));
    }
}
