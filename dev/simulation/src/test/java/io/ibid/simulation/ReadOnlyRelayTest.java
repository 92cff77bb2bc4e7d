package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.relay.VersionSigner;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.SimulatedSignatures;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Documents that devices may read but not write pass those devices with a server's signature. See also {@link WritePermitTest}. */
class ReadOnlyRelayTest {
    private static final String MENU = "menu";
    private static final String ORDERS = "orders";
    private static final String[] QUERIES = {"SELECT * FROM menu", "SELECT * FROM orders"};
    private static final Permissions TILL = Permissions.parse("""
            {"read": {"queriesByCollection": {"menu": ["true"], "orders": ["true"]}},
             "write": {"queriesByCollection": {"orders": ["true"]}}}
            """);

    private final Shops shops = new Shops();
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;

    private SimulatedPeer device(Permissions permissions, OptionalCapabilities capabilities, SimulatedPeer... dials) {
        SimulatedPeer device = lab.peer(false);
        device.capabilities = capabilities;
        shops.logIn(device, permissions);
        lab.start(device, List.of(dials), QUERIES);
        return device;
    }

    private SimulatedPeer till(SimulatedPeer... dials) {
        return device(TILL, OptionalCapabilities.ALL, dials);
    }

    private SimulatedPeer manager(SimulatedPeer... dials) {
        return device(Permissions.ALL, OptionalCapabilities.ALL, dials);
    }

    /** Returns a manager who signs nothing, as under release 0.6.0. */
    private SimulatedPeer managerWithoutPermit(SimulatedPeer... dials) {
        return device(Permissions.ALL, OptionalCapabilities.WITHOUT_PERMITS, dials);
    }

    private void setPrice(SimulatedPeer peer, String id, int price) {
        lab.write(peer, t -> Lab.insert(t, MENU, id, "price", price));
    }

    private static String price(SimulatedPeer peer, String id) {
        return Lab.field(peer, MENU, id, "price");
    }

    private static void connect(SimulatedPeer from, SimulatedPeer to) {
        Lab.process(from).database().sync().connect(to.address());
    }

    private void restart(SimulatedPeer peer, OptionalCapabilities capabilities, SimulatedPeer... dials) {
        peer.die(true);
        peer.capabilities = capabilities;
        lab.start(peer, List.of(dials), QUERIES);
    }

    /** Runs the scenario, and checks that no peer warns or rejects a change, and that every store is intact. */
    private void quietly(Runnable scenario) {
        lab.recordFrames();
        assertThat(Warnings.of("io.ibid.core", scenario)).isEmpty();
        assertThat(lab.labels()).isNotEmpty().doesNotContain("REFUSED");
        for (SimulatedPeer peer : lab.peers) {
            try (Published state = Lab.process(peer).database().published()) {
                assertThat(Check.run(state.image().snapshot())).isEmpty();
            }
        }
    }

    private void assertIdle() {
        lab.run(5_000);
        int earlier = lab.labels().size();
        lab.run(60_000);
        assertThat(lab.labels().stream().skip(earlier)).isNotEmpty().doesNotContain("CHUNK", "NEED", "FORGET");
    }

    private List<Message.Entry> entries(SimulatedPeer from, SimulatedPeer to) {
        return lab.sent.stream()
                .filter(frame ->
                        frame.from().equals(from.address()) && frame.to().equals(to.address()))
                .flatMap(frame -> frame.messages().stream())
                .filter(Message.Chunk.class::isInstance)
                .flatMap(chunk -> ((Message.Chunk) chunk).entries().stream())
                .toList();
    }

    /** The ids that the diagnosis would name as stuck at the peer. */
    private static List<String> stuck(SimulatedPeer peer) {
        return Lab.process(peer).database().sync().facts().neighbours().stream()
                .flatMap(neighbour -> neighbour.unsigned().stream())
                .map(key -> ((Value.Text) key.id().value()).value())
                .distinct()
                .toList();
    }

    // ---- documents that are relayed

    @Test
    void inserts_updates_and_deletions_pass_three_relays() {
        quietly(() -> {
            setPrice(server, "tea", 2);
            SimulatedPeer last = till(till(till(till(server))));
            lab.run(2_000);
            assertThat(price(last, "tea")).isEqualTo("2");

            lab.write(server, t -> Lab.set(t, MENU, "tea", "price", 3));
            setPrice(server, "cake", 5);
            lab.run(1_000);
            assertThat(List.of(price(last, "tea"), price(last, "cake"))).containsExactly("3", "5");

            lab.write(server, t -> Lab.delete(t, MENU, "tea"));
            lab.run(1_000);
            assertThat(price(last, "tea")).isEqualTo("nothing");
            assertIdle();
        });
    }

    @Test
    void a_transaction_on_menu_and_orders_arrives_in_one_commit() {
        SimulatedPeer last = till(till(server));
        lab.run(2_000);
        lab.write(server, t -> {
            Lab.insert(t, MENU, "tea", "price", 2);
            Lab.insert(t, ORDERS, "1", "item", "tea");
        });
        lab.run(1_000);
        assertThat(lab.commits)
                .filteredOn(line -> line.startsWith(last.address() + " unit"))
                .singleElement()
                .asString()
                .contains("tea", ORDERS);
    }

    @Test
    void a_document_that_leaves_a_subscription_behind_the_gateway_is_updated_there() {
        SimulatedPeer till = lab.peer(false);
        shops.logIn(till, TILL);
        lab.start(till, List.of(till(server)), "SELECT * FROM menu WHERE price < 5");
        setPrice(server, "tea", 2);
        setPrice(server, "cake", 3);
        lab.run(2_000);
        setPrice(server, "tea", 9);
        lab.write(server, t -> Lab.delete(t, MENU, "cake"));
        lab.run(2_000);
        assertThat(List.of(price(till, "tea"), price(till, "cake"))).containsExactly("9", "nothing");
    }

    @Test
    void a_relay_still_has_signatures_after_eviction_or_restart() {
        quietly(() -> {
            setPrice(server, "tea", 2);
            setPrice(server, "cake", 5);
            SimulatedPeer gateway = till(server);
            lab.run(2_000);
            lab.write(gateway, t -> Lab.evict(t, MENU, "tea"));
            lab.run(2_000);
            restart(gateway, OptionalCapabilities.ALL);
            SimulatedPeer till = till(gateway);
            lab.run(2_000);
            lab.write(till, t -> Lab.evict(t, MENU, "cake"));
            lab.run(2_000);
            assertThat(List.of(price(till, "tea"), price(till, "cake"))).containsExactly("2", "5");
        });
    }

    @Test
    void a_photo_in_the_menu_passes_the_relays() {
        SimulatedPeer last = till(till(till(server)));
        Blob photo = shops.attachments.add(server, bytes(100_000));
        shops.attachments.refer(server, MENU, "tea", photo);
        lab.run(2_000);
        shops.attachments.fetch(last, photo);
        lab.run(10_000);
        assertThat(AttachmentLab.read(last, photo.id())).isEqualTo(bytes(100_000));
    }

    @Test
    void two_relays_that_connect_exchange_only_what_differs() {
        lab.recordFrames();
        lab.write(server, t -> IntStream.range(0, 50).forEach(i -> Lab.insert(t, MENU, "item" + i, "price", i)));
        SimulatedPeer one = till(server);
        SimulatedPeer other = till(server);
        lab.run(2_000);
        restart(other, OptionalCapabilities.ALL);
        setPrice(server, "item7", 70);
        lab.run(1_000);
        connect(other, one);
        lab.run(2_000);
        assertThat(price(other, "item7")).isEqualTo("70");
        assertThat(entries(one, other)).hasSize(1);
        assertThat(entries(other, one)).isEmpty();
    }

    @Test
    void a_lazy_link_takes_over_when_the_uplink_fails() {
        quietly(() -> {
            SimulatedPeer one = till(server);
            SimulatedPeer other = till(server, one);
            for (int price = 0; price < 5; price++) {
                setPrice(server, "tea", price);
                lab.run(1_000);
            }
            assertThat(entries(one, other)).anyMatch(entry -> entry.delta().isDigest());
            Lab.process(other).database().sync().disconnect(server.address());
            setPrice(server, "tea", 9);
            lab.run(2_000);
            assertThat(price(other, "tea")).isEqualTo("9");
        });
    }

    @Test
    void a_restored_server_gets_its_own_versions_back_from_a_read_only_device() {
        setPrice(server, "tea", 2);
        PowerCutStorage backup = server.disk().copy(7);
        SimulatedPeer gateway = till(server);
        setPrice(server, "tea", 3);
        lab.run(2_000);
        server.die(false);
        server.restore(backup, true);
        lab.start(server, List.of());
        lab.run(30_000);
        assertThat(price(server, "tea")).isEqualTo("3");
        assertThat(Shops.notSynced(gateway)).isEmpty();
    }

    @Test
    @Tag("slow")
    void a_catalogue_passes_a_gateway_over_slow_links_that_keep_breaking() {
        Shops slow = new Shops(Lab.slow(20_000));
        slow.lab.write(
                slow.server, t -> IntStream.range(0, 400).forEach(i -> Lab.insert(t, MENU, "item" + i, "price", i)));
        SimulatedPeer last = slow.server;
        for (int hop = 0; hop < 2; hop++) {
            SimulatedPeer device = slow.lab.peer(false);
            slow.logIn(device, TILL);
            slow.lab.start(device, List.of(last), QUERIES);
            last = device;
        }
        SimulatedPeer gateway = slow.lab.peers.get(1);
        int breaks = 0;
        for (; breaks < 40 && !price(last, "item399").equals("399"); breaks++) {
            slow.lab.run(2_000);
            Lab.process(gateway).database().sync().stop();
            Lab.process(gateway).database().sync().start();
        }
        assertThat(breaks).isBetween(4, 39);
        assertThat(Shops.notSynced(gateway)).isEmpty();
    }

    @Test
    void nothing_is_withheld_from_a_peer_that_shows_no_login() {
        SimulatedPeer gateway = till();
        SimulatedPeer keyed = lab.peer(false);
        lab.start(keyed, List.of(gateway), QUERIES);
        lab.recordFrames();
        setPrice(manager(gateway), "tea", 2);
        lab.run(2_000);
        assertThat(entries(gateway, keyed)).isNotEmpty();
    }

    // ---- versions that a device holds without a signature

    @Test
    void a_version_from_a_writer_is_withheld_quietly_until_the_server_signs_it() {
        quietly(() -> {
            SimulatedPeer gateway = till(server);
            SimulatedPeer till = till(gateway);
            SimulatedPeer manager = managerWithoutPermit(gateway);
            setPrice(manager, "tea", 2);
            lab.run(5_000);
            assertThat(List.of(price(gateway, "tea"), price(till, "tea"), price(server, "tea")))
                    .containsExactly("2", "nothing", "nothing");
            assertThat(stuck(gateway)).containsExactly("tea");

            connect(manager, server);
            lab.run(2_000);
            assertThat(price(till, "tea")).isEqualTo("2");
            assertThat(stuck(gateway)).isEmpty();
            assertIdle();
        });
    }

    @Test
    void a_withheld_version_is_offered_once_a_login_permits_it() {
        quietly(() -> {
            SimulatedPeer gateway = till(server);
            SimulatedPeer till = till(gateway);
            SimulatedPeer unsigned = device(TILL, OptionalCapabilities.UNSIGNED, gateway);
            lab.write(gateway, t -> Lab.insert(t, ORDERS, "1"));
            setPrice(managerWithoutPermit(gateway), "tea", 2);
            lab.run(65_000);
            restart(gateway, OptionalCapabilities.ALL, server);
            lab.run(30_000);
            assertThat(lab.resets()).isEmpty();
            assertThat(price(server, "tea")).isEqualTo("nothing");

            shops.logIn(gateway, Permissions.ALL);
            lab.run(30_000);
            assertThat(List.of(price(server, "tea"), price(till, "tea"), price(unsigned, "tea")))
                    .containsOnly("2");
        });
    }

    @Test
    void a_change_that_the_signed_version_lacks_is_offered_once_a_login_permits_it() {
        quietly(() -> {
            SimulatedPeer gateway = till();
            SimulatedPeer manager = manager(server);
            setPrice(manager, "tea", 3);
            lab.run(2_000);
            restart(manager, OptionalCapabilities.WITHOUT_PERMITS, gateway);
            setPrice(manager, "tea", 4);
            lab.run(2_000);
            till(server, gateway); // brings the signed version before the gateway meets the server
            lab.run(5_000);
            connect(gateway, server);
            lab.run(30_000);
            assertThat(List.of(price(gateway, "tea"), price(server, "tea"))).containsExactly("4", "3");
            assertThat(stuck(gateway)).containsExactly("tea");

            shops.logIn(gateway, Permissions.ALL);
            lab.run(30_000);
            assertThat(price(server, "tea")).isEqualTo("4");
        });
    }

    @Test
    void a_signed_version_passes_a_gateway_that_has_a_newer_unsigned_one() {
        quietly(() -> {
            SimulatedPeer gateway = till();
            SimulatedPeer till = till(gateway);
            SimulatedPeer manager = manager(server);
            setPrice(manager, "tea", 2);
            lab.run(1_000);
            restart(manager, OptionalCapabilities.WITHOUT_PERMITS, gateway);
            setPrice(manager, "tea", 3);
            lab.run(2_000);
            connect(gateway, server);
            lab.run(2_000);
            assertThat(List.of(price(gateway, "tea"), price(till, "tea"))).containsExactly("3", "2");
            assertIdle();
        });
    }

    @Test
    void the_documents_from_before_an_upgrade_pass_after_it_whichever_peer_is_the_last() {
        quietly(() -> {
            SimulatedPeer gateway = device(TILL, OptionalCapabilities.UNSIGNED, server);
            SimulatedPeer till = device(TILL, OptionalCapabilities.UNSIGNED, gateway);
            setPrice(server, "tea", 2);
            lab.run(2_000);
            restart(gateway, OptionalCapabilities.ALL, server);
            lab.run(30_000);
            assertThat(price(till, "tea")).isEqualTo("nothing");
            assertThat(stuck(gateway)).containsExactly("tea");

            restart(till, OptionalCapabilities.ALL, gateway);
            lab.run(2_000);
            assertThat(price(till, "tea")).isEqualTo("2");
        });
    }

    @Test
    @Tag("slow")
    void an_upgraded_gateway_gets_the_signatures_of_a_catalogue_over_a_link_that_keeps_breaking() {
        Shops slow = new Shops(Lab.slow(20_000));
        slow.lab.write(
                slow.server, t -> IntStream.range(0, 1_500).forEach(i -> Lab.insert(t, MENU, "item" + i, "price", i)));
        SimulatedPeer gateway = slow.lab.peer(false);
        gateway.capabilities = OptionalCapabilities.UNSIGNED;
        slow.logIn(gateway, TILL);
        slow.lab.start(gateway, List.of(slow.server), QUERIES);
        slow.lab.run(20_000);
        assertThat(price(gateway, "item999")).isEqualTo("999");

        gateway.die(false);
        gateway.capabilities = OptionalCapabilities.ALL;
        slow.lab.start(gateway, List.of(slow.server), QUERIES);
        for (int breaks = 0; breaks < 40; breaks++) {
            slow.lab.run(2_000);
            Lab.process(gateway).database().sync().stop();
            Lab.process(gateway).database().sync().start();
        }
        Lab.process(gateway).database().sync().disconnect(slow.server.address());
        SimulatedPeer till = slow.lab.peer(false);
        slow.logIn(till, TILL);
        slow.lab.start(till, List.of(gateway), QUERIES);
        slow.lab.run(60_000);
        assertThat(List.of(price(till, "item0"), price(till, "item999"))).containsExactly("0", "999");
    }

    @Test
    void a_gateway_that_loses_its_right_to_write_gets_the_signatures() {
        SimulatedPeer gateway = manager(server);
        setPrice(gateway, "tea", 2);
        lab.run(2_000);
        shops.logIn(gateway, TILL);
        lab.run(5_000);
        SimulatedPeer till = till(gateway);
        lab.run(2_000);
        assertThat(price(till, "tea")).isEqualTo("2");
    }

    @Test
    void a_gateway_that_moves_to_a_region_with_another_authority_gets_its_signatures() {
        quietly(() -> {
            SimulatedPeer south = lab.peer(true);
            south.logIn(Grant.SERVER);
            lab.start(south, List.of(server));
            SimulatedPeer gateway = till(server);
            setPrice(server, "tea", 2);
            lab.run(2_000);

            Lab.process(gateway).database().sync().disconnect(server.address());
            PeerKey authority = south.peerKey();
            Lab.process(south)
                    .database()
                    .sync()
                    .access()
                    .setSigner(new VersionSigner(
                            SimulatedPeer.DATABASE, authority, new SimulatedSignatures(authority)::sign));
            SimulatedPeer till = till();
            for (SimulatedPeer device : List.of(gateway, till)) {
                Database database = Lab.process(device).database();
                database.setLogin(new Login(database.sync().access().login().grant(), List.of(authority)));
            }
            connect(till, gateway);
            lab.run(2_000);
            assertThat(price(till, "tea")).isEqualTo("nothing");
            connect(gateway, south);
            lab.run(2_000);
            assertThat(price(till, "tea")).isEqualTo("2");
        });
    }

    @Test
    void the_signatures_of_a_new_authority_replace_the_previous_ones_in_a_ring_that_trusts_both() {
        quietly(() -> {
            SimulatedPeer gateway = till(server);
            SimulatedPeer first = till(gateway);
            SimulatedPeer second = till(gateway, first);
            SimulatedPeer late = till();
            setPrice(server, "tea", 2);
            lab.run(2_000);

            PeerKey next = server.peerKey();
            Lab.process(server)
                    .database()
                    .sync()
                    .access()
                    .setSigner(new VersionSigner(SimulatedPeer.DATABASE, next, 1, new SimulatedSignatures(next)::sign));
            for (SimulatedPeer peer : List.of(server, gateway, first, second, late)) {
                Database database = Lab.process(peer).database();
                boolean isOffline = peer == first || peer == second;
                Login login = database.sync().access().login();
                List<PeerKey> trusted = isOffline ? List.of(next, SimulatedAuthority.KEY) : List.of(next);
                database.setLogin(new Login(login.grant(), trusted, null, null, login.permits()));
            }
            lab.run(10_000);
            connect(late, second);
            lab.run(2_000);
            assertThat(price(late, "tea")).isEqualTo("2");
            assertIdle();
        });
    }

    // ---- documents that are not relayed

    @Test
    void a_gateway_relays_updates_without_its_own_change() {
        lab.recordFrames();
        SimulatedPeer gateway = till(server);
        SimulatedPeer till = till(gateway);
        SimulatedPeer last = till(till);
        setPrice(server, "tea", 2);
        lab.run(2_000);
        lab.write(gateway, t -> Lab.insert(t, MENU, "tea", "price", 0, "note", "forged"));
        lab.run(2_000);
        assertThat(List.of(price(server, "tea"), price(till, "tea"))).containsOnly("2");

        lab.write(server, t -> Lab.set(t, MENU, "tea", "size", 1));
        lab.run(2_000);
        assertThat(List.of(
                        price(last, "tea"), Lab.field(last, MENU, "tea", "size"), Lab.field(last, MENU, "tea", "note")))
                .containsExactly("2", "1", "nothing");
        assertThat(Shops.notSynced(gateway)).isNotEmpty().containsOnly("tea permissionDenied");
        assertIdle();

        lab.write(gateway, t -> Lab.giveUp(t, MENU, "tea"));
        lab.run(2_000);
        assertThat(Shops.notSynced(gateway)).isEmpty();
        SimulatedPeer later = till(gateway);
        lab.run(2_000);
        assertThat(List.of(price(gateway, "tea"), price(later, "tea"))).containsOnly("2");
    }

    /** Returns a till at which the entries of the gateway arrive changed. */
    private SimulatedPeer tillBehind(SimulatedPeer gateway, UnaryOperator<Message.Entry> change) {
        SimulatedPeer till = till();
        Lab.process(till).database().sync().intercept(new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                return message instanceof Message.Chunk chunk ? withEntries(chunk, change) : message;
            }
        });
        connect(till, gateway);
        lab.run(2_000);
        return till;
    }

    private static Message.Chunk withEntries(Message.Chunk c, UnaryOperator<Message.Entry> change) {
        List<Message.Entry> entries = c.entries().stream().map(change).toList();
        return new Message.Chunk(c.lane(), c.sequence(), c.readAt(), c.tags(), c.length(), entries, c.checkpoint());
    }

    private static Message.Hello withStore(Message.Hello h, StoreId store) {
        return new Message.Hello(
                h.protocol(),
                h.databaseId(),
                h.peerKey(),
                store,
                h.isServer(),
                h.head(),
                h.hlc(),
                h.nonce(),
                h.capabilities(),
                h.frameBytesMax(),
                h.tombstoneTtlHours(),
                h.credential());
    }

    private static Message.Entry withOtherValues(Message.Entry entry, boolean isComplete) {
        Delta d = entry.delta();
        if (d.isDigest()) {
            return entry;
        }
        Slots slots = d.slots().copy();
        slots.put(slots.key(1), Slot.of(slots.slot(1).dot(0), new Cell.Register(Value.of(0))));
        return new Message.Entry(
                        entry.key(), new Delta(d.vv(), d.reap(), d.epochs(), slots, isComplete, d.floor(), d.hint()))
                .withSignature(entry.signature());
    }

    private static Message.Entry as(String collection, String id, Message.Entry entry) {
        return new Message.Entry(new DocumentKey(collection, DocumentId.of(Value.of(id))), entry.delta())
                .withSignature(entry.signature());
    }

    @Test
    void an_entry_without_a_matching_signature_is_refused() {
        setPrice(server, "tea", 2);
        SimulatedPeer gateway = till(server);
        List<UnaryOperator<Message.Entry>> changes = List.of(
                entry -> withOtherValues(entry, true),
                entry -> as(MENU, "cake", entry),
                entry -> entry.withSignature(null),
                entry -> entry.withSignature(new VersionSignature(new byte[69], null)),
                entry -> entry.withSignature(new VersionSignature(new byte[3], null)));
        for (UnaryOperator<Message.Entry> change : changes) {
            SimulatedPeer till = tillBehind(gateway, change);
            assertThat(List.of(price(till, "tea"), price(till, "cake"))).containsOnly("nothing");
            assertThat(Shops.lastError(till, gateway)).contains("may not write it");
        }
        assertThat(price(tillBehind(gateway, entry -> as(MENU, "tea", entry)), "tea"))
                .isEqualTo("2");
    }

    @Test
    void data_that_a_gateway_has_staged_under_the_servers_store_id_is_not_reused_for_the_server() {
        setPrice(server, "tea", 2);
        SimulatedPeer gateway = till(server);
        lab.run(2_000);
        StoreId serversStore = Lab.process(server).database().store().storeId();
        SimulatedPeer till = till();
        Lab.process(till).database().sync().intercept(new Interceptor() {
            @Override
            public @Nullable Message inbound(SessionContext session, Message message) {
                return switch (message) {
                    case Message.Hello hello -> withStore(hello, serversStore);
                    case Message.Chunk chunk -> withEntries(chunk, entry -> withOtherValues(entry, false));
                    case Message.Cut cut -> null;
                    default -> message;
                };
            }
        });
        lab.recordFrames();
        connect(till, gateway);
        lab.run(2_000);
        assertThat(entries(gateway, till)).hasSize(1);
        Lab.process(till).database().sync().disconnect(gateway.address());
        lab.run(100);

        Lab.process(till).database().sync().intercept(new Interceptor() {});
        connect(till, server);
        lab.run(2_000);
        assertThat(price(till, "tea")).isEqualTo("2");
    }

    @Test
    void a_signature_for_another_database_or_of_another_authority_is_refused() {
        SimulatedPeer gateway = till(server);
        SimulatedPeer till = till(gateway);
        List<VersionSigner> signers = List.of(
                new VersionSigner(
                        "other", SimulatedAuthority.KEY, new SimulatedSignatures(SimulatedAuthority.KEY)::sign),
                new VersionSigner(
                        SimulatedPeer.DATABASE,
                        SimulatedAuthority.KEY,
                        new SimulatedSignatures(gateway.peerKey())::sign));
        for (int price = 0; price < signers.size(); price++) {
            Lab.process(server).database().sync().access().setSigner(signers.get(price));
            setPrice(server, "tea", price);
            lab.run(2_000);
            assertThat(List.of(price(gateway, "tea"), price(till, "tea"))).containsExactly("" + price, "nothing");
        }
    }

    @Test
    void an_old_signed_version_neither_replaces_a_newer_one_nor_undoes_a_deletion() {
        setPrice(server, "tea", 2);
        SimulatedPeer gateway = till(server);
        List<Message.Entry> seen = new ArrayList<>();
        SimulatedPeer till = tillBehind(gateway, entry -> {
            seen.add(entry);
            return entry.key().collection().equals(ORDERS) ? seen.getFirst() : entry;
        });
        setPrice(server, "tea", 3);
        lab.run(1_000);
        lab.write(gateway, t -> Lab.insert(t, ORDERS, "replayed"));
        lab.run(1_000);
        assertThat(price(till, "tea")).isEqualTo("3");

        lab.write(server, t -> Lab.delete(t, MENU, "tea"));
        lab.run(1_000);
        lab.write(gateway, t -> Lab.insert(t, ORDERS, "replayed again"));
        lab.run(1_000);
        assertThat(seen).hasSize(5);
        assertThat(price(till, "tea")).isEqualTo("nothing");
    }

    // ---- cost and limits

    @Test
    @Tag("slow")
    void a_server_signs_each_batch_once_for_all_devices() {
        List<byte[]> signed = new ArrayList<>();
        Lab.process(server)
                .database()
                .sync()
                .access()
                .setSigner(new VersionSigner(SimulatedPeer.DATABASE, SimulatedAuthority.KEY, message -> {
                    signed.add(message);
                    return new SimulatedSignatures(SimulatedAuthority.KEY).sign(message);
                }));
        lab.write(server, t -> IntStream.range(0, 640).forEach(i -> Lab.insert(t, MENU, "item" + i, "price", i)));
        lab.write(server, t -> Lab.insert(t, ORDERS, "1"));
        SimulatedPeer last = till(till(server));
        till(server);
        manager(server);
        lab.run(5_000);
        assertThat(price(last, "item639")).isEqualTo("639");
        assertThat(signed).hasSizeBetween(10, 16);
    }

    @Test
    void both_sides_of_every_threshold_give_the_right_result() {
        ThresholdCoverage coverage = new ThresholdCoverage();
        Tuning tuning = Tuning.production().recordingTo(coverage);
        for (Threshold threshold : ThresholdGroup.RELAY.members()) {
            tuning = tuning.with(threshold, 3);
        }
        try (Tuning.Scope scope = tuning.install()) {
            lab.write(
                    server, t -> IntStream.range(0, 20).forEach(i -> Lab.insert(t, MENU, "item" + i, "price", i + 1)));
            SimulatedPeer gateway = till(server);
            SimulatedPeer till = till(gateway);
            SimulatedPeer deceived = tillBehind(gateway, entry -> withOtherValues(entry, true));
            device(TILL, OptionalCapabilities.UNSIGNED, gateway);
            lab.run(2_000);
            for (int i = 0; i < 20; i++) {
                assertThat(List.of(price(till, "item" + i), price(deceived, "item" + i)))
                        .containsExactly("" + (i + 1), "nothing");
            }
            assertThat(stuck(gateway)).hasSize(3);
        }
        assertThat(coverage.gaps(ThresholdGroup.RELAY.members())).isEmpty();
    }

    /**
     * Replicas purge removals at different times and get the versions in different orders, and still rebuild the
     * version that the server has signed.
     */
    @Test
    @Tag("slow")
    void every_till_converges_on_the_servers_menu() {
        assertThat(Warnings.of("io.ibid.core", this::writeConcurrently))
                .noneMatch(text -> text.contains("refused") || text.contains("protocol"));
    }

    private void writeConcurrently() {
        SplittableRandom random = new SplittableRandom(1);
        SimulatedPeer gateway = till(server);
        SimulatedPeer second = till(gateway);
        SimulatedPeer third = till(gateway, second);
        SimulatedPeer last = till(third);
        List<SimulatedPeer> writers = List.of(server, manager(server, second), manager(server, gateway));
        for (int step = 0; step < 600; step++) {
            change(writers.get(random.nextInt(writers.size())), "item" + random.nextInt(3), random);
            if (random.nextInt(40) == 0) {
                restart(third, OptionalCapabilities.ALL, gateway, second);
            }
            lab.run(random.nextInt(8) == 0 ? 300 : random.nextInt(3));
            if (step % 100 == 99) {
                lab.run(30_000);
                assertThat(menu(last)).isEqualTo(menu(server));
                assertThat(lab.peers)
                        .allSatisfy(peer -> assertThat(Shops.notSynced(peer)).isEmpty());
            }
        }
    }

    private void change(SimulatedPeer writer, String id, SplittableRandom random) {
        Path field = Path.of("f" + random.nextInt(30));
        Modification modification = switch (random.nextInt(5)) {
            case 0, 1 -> new Modification.Unset(field);
            case 2 -> new Modification.Increment(Path.of("n" + random.nextInt(2)), 1);
            case 3 ->
                random.nextBoolean()
                        ? new Modification.Restart(Path.of("n0"), 5)
                        : new Modification.Unset(Path.of("n0"));
            default -> new Modification.Set(field, Value.of(random.nextInt(9)));
        };
        boolean deletes = random.nextInt(25) == 0;
        lab.write(writer, t -> {
            Lab.insert(t, MENU, id, "f" + random.nextInt(30), random.nextInt(1_000_000));
            t.update(MENU, DocumentId.of(Value.of(id)), List.of(modification), Typing.FLEXIBLE);
            if (deletes) {
                Lab.delete(t, MENU, id);
            }
        });
    }

    private static List<Slots> menu(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return IntStream.range(0, 3)
                    .mapToObj(i -> state.record(new DocumentKey(MENU, DocumentId.of(Value.of("item" + i)))))
                    .map(record -> record == null
                            ? new Slots()
                            : record.document().slots().live())
                    .toList();
        }
    }
}
