package io.ibid.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PeerRecord.Version;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Who counts as reachable, whose records are relayed, and who is remembered. */
class RosterTest {
    private static final String LARGE = "{\"a\":\"" + "x".repeat(50_000) + "\"}";

    private final List<Integer> relayed = new ArrayList<>();
    private final Roster roster = new Roster(key(0), new Roster.Listener() {
        @Override
        public void onNews(PeerKey owner, @Nullable PeerKey source) {
            relayed.add(number(owner));
        }

        @Override
        public void onRemoved(PeerKey owner) {}
    });

    static PeerKey key(int number) {
        return PeerKey.of(ByteBuffer.allocate(PeerKey.LENGTH)
                .put((byte) 2)
                .putInt(PeerKey.LENGTH - Integer.BYTES, number)
                .array());
    }

    static int number(PeerKey key) {
        return ByteBuffer.wrap(key.bytes()).getInt(PeerKey.LENGTH - Integer.BYTES);
    }

    static PeerRecord record(int owner, int sequence, String metadata, int... links) {
        List<Connection> connections = Arrays.stream(links)
                .mapToObj(link -> new Connection(key(link), "tcp"))
                .toList();
        PeerDescription description = new PeerDescription("", "", "", metadata);
        return new PeerRecord(key(owner), new Version(1, sequence), description, false, connections, null);
    }

    private void put(int source, PeerRecord record) {
        roster.put(PresenceCodecTest.signed(record), key(source), 0);
    }

    /** Those who can be reached over a link to peer 1, or without it. */
    private List<Integer> seen(boolean hasLink, long nowMs) {
        roster.setNeighbour(key(1), hasLink ? new Connection(key(1), "tcp") : null, nowMs);
        return roster.members(nowMs).stream()
                .map(member -> number(member.key()))
                .toList();
    }

    @Test
    void a_link_counts_only_when_both_ends_list_it() {
        put(1, record(1, 1, "{}", 0, 2));
        put(1, record(2, 1, "{}", 3));
        put(1, record(3, 1, "{}", 2));
        assertThat(seen(true, 0)).containsExactly(1);
        assertThat(relayed).containsExactly(1);
        assertThat(roster.relayable()).hasSize(1);

        put(1, record(2, 2, "{}", 1, 3));
        assertThat(relayed).containsExactly(1, 2, 3);
        assertThat(seen(true, 0)).containsExactly(1, 2, 3);
        assertThat(roster.isNews(key(2), new Version(1, 1)))
                .as("an older record")
                .isFalse();
    }

    @Test
    void who_was_away_for_ten_seconds_is_relayed_again_and_after_thirty_forgotten() {
        put(1, record(1, 1, "{}", 0, 2));
        put(1, record(2, 1, "{}", 1));
        seen(true, 0);
        relayed.clear();
        seen(false, 1_000);
        seen(true, 10_000);
        assertThat(relayed).isEmpty();
        seen(false, 20_000);
        assertThat(seen(true, 30_000)).containsExactly(1, 2);
        assertThat(relayed).containsExactly(1, 2);
        seen(false, 40_000);
        roster.expire(69_999);
        assertThat(roster.hasUnreachable()).isTrue();
        roster.expire(70_000);
        assertThat(roster.size()).isZero();
    }

    @Test
    void invented_peers_displace_no_real_peer() {
        roster.setNeighbour(key(9), new Connection(key(9), "tcp"), 0);
        put(1, record(2, 1, LARGE, 1)); // waits for the record of peer 1
        for (int invented = 100; invented < 600; invented++) {
            put(9, record(invented, 1, LARGE, 9));
            assertThat(roster.size()).isLessThan(170);
        }
        put(1, record(1, 1, LARGE, 0, 2));

        assertThat(seen(true, 0)).containsExactly(1, 2, 9);
        assertThat(relayed).containsExactly(1, 2);
    }

    @Test
    void peers_invented_behind_a_distant_peer_displace_only_each_other() {
        seen(true, 0);
        put(1, record(1, 1, LARGE, 0, 2, 3, 4));
        put(
                1,
                record(
                        2,
                        1,
                        LARGE,
                        IntStream.concat(IntStream.of(1), IntStream.range(100, 600))
                                .toArray()));
        put(1, record(3, 1, LARGE, 1, 5));
        put(1, record(5, 1, LARGE, 3, 6));
        for (int invented = 100; invented < 600; invented++) {
            put(1, record(invented, 1, LARGE, 2));
            assertThat(roster.size()).isLessThan(170);
        }
        put(1, record(4, 1, LARGE, 1));
        put(1, record(6, 1, LARGE, 5));

        assertThat(seen(true, 0)).startsWith(1, 2, 3, 4, 5, 6);
    }
}
