package io.ibid.simulation;

import static io.ibid.simulation.CrewLab.ORDERS;
import static io.ibid.simulation.CrewLab.database;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.change.Issuer;
import io.ibid.core.store.decision.FeedWork;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server's feed names the user under whose right it has accepted a change, and says how much that proves. */
class FeedAuthorsTest {
    private static final int FEED = 1;
    private static final List<String> WRITERS = List.of("ann", "bob", "cat", "office");

    private final CrewLab crew = new CrewLab(new Lab());
    private final Lab lab = crew.lab;
    private final SimulatedPeer server = crew.server;

    @BeforeEach
    void createFeed() {
        FeedDefinition definition = new FeedDefinition(
                "all", new FeedDefinition.Source(ORDERS, null, true), 1 << 24, 0, Value.Struct.EMPTY, true);
        database(server).writer().submit(head -> FeedWork.create(head, FEED, definition, false), decided -> {});
        lab.run(100);
    }

    private List<Value.Struct> events() {
        try (Published now = database(server).published()) {
            FeedSet feeds = now.image().feeds();
            return feeds.read(now.image().snapshot(), FEED, feeds.outbox(FEED).first()).events().stream()
                    .map(event -> (Value.Struct) Json.parse(new String(event.json(), UTF_8)))
                    .toList();
        }
    }

    private static String text(Value fields, String name) {
        return ((Value.Struct) fields).get(name) instanceof Value.Text(String text) ? text : "null";
    }

    private static String author(Value fields) {
        return text(fields, "user") + " " + text(fields, "authorship");
    }

    private List<String> authors() {
        return events().stream().map(FeedAuthorsTest::author).toList();
    }

    @Test
    void a_signer_is_named_behind_a_reader() {
        SimulatedPeer bob = crew.tablet("bob", crew.tablet("ann", server));
        crew.sell(bob, "bob/1", 6_000);
        crew.sell(bob, "bob/1", 5_000);
        lab.write(bob, t -> Lab.delete(t, ORDERS, "bob/1"));
        lab.run(2_000);
        assertThat(authors()).containsExactly("bob claimed", "bob claimed", "bob claimed");
    }

    @Test
    void a_writer_that_carries_a_change_has_only_relayed_it() {
        crew.sell(crew.tablet("bob", crew.tablet("ann", server)), "shared/1", 6_000);
        assertThat(authors()).containsExactly("ann relayed");
    }

    @Test
    void an_upstream_sees_a_sale_behind_a_regional_server_only_as_relayed() {
        SimulatedPeer regional = lab.peer(false);
        regional.isRegional = true;
        regional.logIn(crew.grant("north", Permissions.ALL, 86_400_000));
        lab.start(regional, List.of(server));
        SimulatedAuthority.signVersionsOf(database(regional));
        crew.sell(crew.tablet("bob", regional), "bob/1", 6_000);
        crew.sell(crew.tablet("cat", crew.tablet("ann", regional)), "cat/1", 5_000);
        assertThat(authors()).containsExactly("north relayed", "north relayed");
    }

    @Test
    void an_edit_of_a_delivered_order_names_its_editor() {
        crew.sell(crew.tablet("bob", server), "shared/1", 6_000);
        SimulatedPeer ann = crew.tablet("ann", server);
        lab.run(2_000);
        crew.sell(ann, "shared/1", 2);
        assertThat(authors()).containsExactly("bob claimed", "ann claimed");
    }

    @Test
    void a_merge_of_two_signers_lists_both() {
        List<SimulatedPeer> readers = new ArrayList<>();
        for (String user : List.of("bob", "ann")) {
            readers.add(crew.reader());
            SimulatedPeer tablet = crew.tablet(user, readers.getLast());
            crew.sell(tablet, "shared/1", readers.size());
            tablet.die(true);
        }
        crew.connect(readers.getFirst(), readers.getLast());
        crew.connect(readers.getFirst(), server);
        assertThat(authors()).containsExactly("ann relayed");
        assertThat(((Value.Array) events().getFirst().get("authors")).elements())
                .map(FeedAuthorsTest::author)
                .containsExactly("bob claimed", "ann claimed");
    }

    @Test
    void an_offline_sale_has_both_times() {
        SimulatedPeer bob = crew.tablet("bob");
        long soldMs = crew.shops.wallMs();
        crew.sell(bob, "bob/1", 6_000);
        lab.run(600_000);
        long landedMs = crew.shops.wallMs();
        crew.connect(bob, server);
        Value.Struct event = events().getFirst();
        assertThat(Instant.parse(text(event, "writtenAt")).toEpochMilli()).isBetween(soldMs, soldMs + 2_000);
        assertThat(Instant.parse(text(event, "receivedAt")).toEpochMilli()).isBetween(landedMs, landedMs + 2_000);
    }

    @Test
    void a_power_cut_keeps_the_authors() {
        SimulatedPeer bob = crew.tablet("bob", server);
        crew.sell(bob, "bob/1", 6_000);
        List<Value.Struct> before = events();
        server.die(true);
        lab.start(server, List.of());
        crew.sell(bob, "bob/1", 5_000);
        lab.run(30_000);
        assertThat(events()).startsWith(before.getFirst());
        assertThat(authors()).containsExactly("bob claimed", "bob claimed");
    }

    /** Each writer sets only the field of its own name, so the changed fields are the true authors. */
    @Test
    void only_a_relayed_change_has_another_true_author() {
        SplittableRandom random = new SplittableRandom(1);
        List<SimulatedPeer> peers =
                List.of(crew.tablet("ann"), crew.tablet("bob"), crew.tablet("cat"), server, crew.reader());
        for (int step = 0; step < 150; step++) {
            int writer = random.nextInt(WRITERS.size());
            String id = "shared/" + random.nextInt(3);
            int value = step;
            lab.write(peers.get(writer), t -> {
                t.setIssuer(new Issuer(WRITERS.get(writer), null));
                Lab.insert(t, ORDERS, id, WRITERS.get(writer), value);
            });
            SimulatedPeer from = peers.get(random.nextInt(peers.size()));
            SimulatedPeer to = peers.get(random.nextInt(peers.size()));
            if (!from.equals(to) && !from.equals(server)) {
                crew.connect(from, to);
                crew.disconnect(from, to);
            }
        }
        Set<String> seen = new TreeSet<>();
        for (Value.Struct event : events()) {
            String authorship = text(event, "authorship");
            seen.add(authorship);
            if (!authorship.equals("relayed")) {
                assertThat(trueAuthors(event)).as(Json.write(event)).containsExactly(text(event, "user"));
            }
            assertThat(authorship.equals("proven"))
                    .isEqualTo(text(event, "user").equals("office"));
        }
        assertThat(seen).containsExactly("claimed", "proven", "relayed");
    }

    private static List<String> trueAuthors(Value.Struct event) {
        Value.Struct change = (Value.Struct) event.get("change");
        Value.Struct before = change.get("oldValue") instanceof Value.Struct old ? old : Value.Struct.EMPTY;
        List<String> authors = new ArrayList<>(WRITERS);
        authors.removeIf(name -> before.get(name).equals(((Value.Struct) change.get("newValue")).get(name)));
        return authors;
    }
}
