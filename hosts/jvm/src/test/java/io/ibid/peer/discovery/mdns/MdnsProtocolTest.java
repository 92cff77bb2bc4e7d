package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.discovery.Discovery.SERVICE_TYPE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.discovery.Discovery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Peers exchange real packets on a network in virtual time. */
public final class MdnsProtocolTest {
    static final InetSocketAddress SOURCE = new InetSocketAddress(InetAddress.getLoopbackAddress(), MdnsSocket.PORT);

    private final List<Peer> peers = new ArrayList<>();
    private final List<byte[]> queries = new ArrayList<>();
    private int announcements;
    private long nowMs;

    private final class Peer {
        final ServiceRecords records;
        final MdnsProtocol protocol;
        final Map<String, Long> expiresAtMs = new HashMap<>();

        /** Packets reach only the peers of the same segment. */
        int segment;

        Peer() throws IOException {
            records = records("%016x".formatted(peers.size()));
            protocol = new MdnsProtocol(
                    records,
                    nowMs,
                    new Random(peers.size()),
                    record -> expiresAtMs.put(record.name(), nowMs + record.ttlMs()));
            peers.add(this);
        }

        boolean knows(Peer other) {
            return other == this || expiresAtMs.getOrDefault(other.records.name(), 0L) > nowMs;
        }
    }

    static ServiceRecords records(String name) throws IOException {
        return new ServiceRecords(new Discovery.Service(name, 4040, Map.of("key", "x")), List.of(SOURCE.getAddress()));
    }

    private void start(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            new Peer();
            run(370);
        }
    }

    private void multicast(int segment, byte[] packet) throws IOException {
        for (Peer peer : peers) {
            if (peer.segment == segment) {
                peer.protocol.onPacket(packet, SOURCE, true, nowMs);
            }
        }
    }

    /** Counts the packets of segment 0 from now on. */
    private void run(long ms) throws IOException {
        queries.clear();
        announcements = 0;
        for (long endMs = nowMs + ms; nowMs < endMs; ) {
            for (Peer peer : peers) {
                for (byte[] packet : peer.protocol.takeDue(nowMs)) {
                    if (peer.segment == 0 && parse(packet).dns().isQuery()) {
                        queries.add(packet);
                    } else if (peer.segment == 0) {
                        announcements++;
                    }
                    multicast(peer.segment, packet);
                }
            }
            nowMs = peers.stream()
                    .mapToLong(peer -> peer.protocol.nextEventMs())
                    .reduce(endMs, Math::min);
        }
    }

    private static MdnsMessage parse(byte[] packet) throws IOException {
        return MdnsMessage.parse(packet, "nobody");
    }

    private boolean allKnowEachOther() {
        return peers.stream().allMatch(peer -> peers.stream().allMatch(peer::knows));
    }

    @Test
    void queries_list_known_answers_which_stay_silent() throws IOException {
        start(5);
        run(10_000);
        run(40_000);

        assertThat(queries).hasSizeBetween(2, 3);
        assertThat(parse(queries.getLast()).knownServices())
                .containsExactlyInAnyOrderElementsOf(
                        peers.stream().map(peer -> peer.records.name()).toList());
        assertThat(announcements).isZero();
    }

    @Test
    @Tag("long")
    void fifty_peers_share_a_query_a_minute() throws IOException {
        an_unchanged_network_shares_one_query_a_minute(50);
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {1, 2, 10})
    void an_unchanged_network_shares_one_query_a_minute(int size) throws IOException {
        start(size);
        run(200_000);
        int queried = 0;
        int announced = 0;
        for (int step = 0; step < 120; step++) {
            run(5_000);
            queried += queries.size();
            announced += announcements;
            assertThat(allKnowEachOther()).isTrue();
        }

        assertThat(queried).as("queries in ten minutes").isBetween(9, 14);
        assertThat(announced).as("announcements in ten minutes").isBetween(5 * size, 12 * size);
    }

    @Test
    void a_new_peer_is_found_at_once_after_the_others_have_backed_off() throws IOException {
        start(3);
        run(600_000);
        new Peer();
        run(150);

        assertThat(allKnowEachOther()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 100, 119, 130, 1_000, 3_600})
    @Tag("slow")
    void peers_rediscover_each_other_soon_after_a_silent_outage(int seconds) throws IOException {
        start(4);
        run(300_000);
        peers.subList(2, 4).forEach(peer -> peer.segment = 1);
        run(seconds * 1_000L);
        peers.forEach(peer -> peer.segment = 0);
        run(Math.min(seconds, 60) * 1_000L + 1_500);

        assertThat(allKnowEachOther()).isTrue();
    }

    @Test
    public void the_search_for_a_vanished_peer_backs_off() throws IOException {
        start(2);
        run(300_000);
        multicast(0, records("vanished").announcement());
        run(120_000);
        run(80_000);
        assertThat(queries).as("just after its expiry").hasSizeBetween(3, 6);

        run(600_000);
        assertThat(queries).as("in the next ten minutes").hasSizeLessThan(15);
    }

    /** Returns a response without the records that RFC 6763, section 12, only recommends. */
    static byte[] pointer(String name, int ttlSeconds) throws IOException {
        return response(DnsRecord.pointer(SERVICE_TYPE, ttlSeconds, name + "." + SERVICE_TYPE));
    }

    private static byte[] response(DnsRecord record) throws IOException {
        return DnsWriter.encode(DnsMessage.multicastResponse(List.of(record)));
    }

    private List<String> askedFor(int type) throws IOException {
        List<String> names = new ArrayList<>();
        for (byte[] query : queries) {
            parse(query).dns().questions().stream()
                    .filter(question -> question.type() == type)
                    .forEach(question -> names.add(question.name()));
        }
        return names;
    }

    @Test
    void a_responder_without_additional_records_is_tracked() throws IOException {
        Peer peer = new Peer();
        String instance = "terse." + SERVICE_TYPE;
        while (nowMs < 600_000) {
            run(200);
            if (askedFor(DnsRecord.PTR).contains(SERVICE_TYPE)) {
                multicast(0, pointer("terse", 4_500));
            }
            if (askedFor(DnsRecord.TXT).contains(instance)) {
                multicast(0, response(DnsRecord.text(instance, 120, Map.of("key", "x"))));
            }
            if (nowMs > 200) {
                assertThat(peer.expiresAtMs.get("terse")).isGreaterThan(nowMs);
            }
        }
        multicast(0, pointer("terse", 0));
        assertThat(peer.expiresAtMs).containsEntry("terse", nowMs);
    }

    @Test
    void only_a_missing_txt_record_gets_its_three_queries() throws IOException {
        start(1);
        multicast(0, records("known").announcement());
        for (String name : List.of(
                "silent",
                "known",
                "late",
                "gone",
                "no label",
                peers.getFirst().records.name())) {
            multicast(0, pointer(name, 120));
        }
        multicast(0, records("late").announcement());
        multicast(0, pointer("gone", 0));
        run(60_000);

        assertThat(askedFor(DnsRecord.TXT)).hasSize(3).containsOnly("silent." + SERVICE_TYPE);
    }

    @Test
    public void many_names_without_a_txt_record_cause_one_query_a_second_for_a_while() throws IOException {
        start(1);
        run(70_000);
        for (int i = 0; i < 200; i++) {
            multicast(0, pointer("%063d".formatted(i), 120));
        }
        run(10_000);
        assertThat(queries).hasSize(10);
        run(15_000);
        run(60_000);
        assertThat(askedFor(DnsRecord.TXT)).isEmpty();
    }

    @Test
    void a_peer_that_said_goodbye_is_not_searched_for() throws IOException {
        start(2);
        multicast(0, peers.removeLast().records.goodbye());
        run(200_000);
        run(600_000);

        assertThat(queries).hasSizeLessThan(15);
    }

    /** Release 0.2.0 sends this query every five seconds. */
    @Test
    void a_query_without_known_answers_replaces_ours() throws IOException {
        start(2);
        run(20_000);
        for (int i = 0; i < 40; i++) {
            multicast(0, records("released").query(List.of()));
            run(5_000);
            assertThat(announcements).isEqualTo(2);
            assertThat(queries).isEmpty();
        }
    }

    @Test
    void forged_known_answers_let_no_neighbour_expire() throws IOException {
        start(2);
        List<ServiceCache.KnownAnswer> both = peers.stream()
                .map(peer -> new ServiceCache.KnownAnswer(peer.records.name(), 120))
                .toList();
        for (int i = 0; i < 100; i++) {
            multicast(0, records("forger").query(both));
            run(4_000);
            assertThat(allKnowEachOther()).isTrue();
        }
    }

    @Test
    @Tag("slow")
    public void a_flood_of_names_does_not_disturb_discovery() throws IOException {
        start(1);
        multicast(0, records("no label").announcement());
        for (int i = 0; i < 1_100; i++) {
            multicast(0, records("%063d".formatted(i)).announcement());
        }
        run(10_000);
        assertThat(queries).isNotEmpty().allMatch(query -> query.length <= 1_460);

        start(1);
        for (int i = 0; i < 10; i++) {
            run(30_000);
            assertThat(allKnowEachOther()).isTrue();
        }
    }
}
