package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.SimulatedSignatures;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The honest peers a, b and c in a row, and a neighbour of b that sends arbitrary records. */
class HostilePresenceTest {
    private static final byte[] EMPTY_KNOWN =
            ChannelId.PRESENCE.newFrame(4).u8(1).varint(0).toByteArray();

    private final Lab lab = new Lab();
    private final SimulatedPeer a = peer("a");
    private final SimulatedPeer b = peer("b", a);
    private final SimulatedPeer c = peer("c", b);
    private final Intruder intruder = new Intruder();

    private final class Intruder implements ChannelLink {
        final PeerKey key = invented(0);
        final List<byte[]> received = new ArrayList<>();
        final List<String> faults = new ArrayList<>();
        final SideChannel.Handler atB = database(b).presence().open(this);
        boolean isReading = true;
        long unreadBytes;

        @Override
        public void send(byte[] frame) {
            received.add(frame);
            unreadBytes += isReading ? 0 : frame.length;
        }

        @Override
        public long queuedBytes() {
            return unreadBytes;
        }

        @Override
        public void reportFault(String description) {
            faults.add(description);
        }

        @Override
        public PeerKey peerKey() {
            return key;
        }

        @Override
        public Grant grant() {
            return Grant.UNRESTRICTED;
        }

        @Override
        public boolean usesLogins() {
            return false;
        }

        @Override
        public boolean isDialler() {
            return false;
        }

        @Override
        public String transport() {
            return "tcp";
        }

        @Override
        public boolean isInScope(String collection) {
            return true;
        }

        @Override
        public boolean mayRead(DocumentKey document) {
            return true;
        }

        @Override
        public boolean mayWrite(DocumentKey document) {
            return true;
        }

        @Override
        public StoreId storeId() {
            return new StoreId(0, 1);
        }
    }

    @BeforeEach
    void meet() {
        intruder.atB.received(EMPTY_KNOWN);
        lab.run(4_000);
    }

    private SimulatedPeer peer(String name, SimulatedPeer... dials) {
        SimulatedPeer peer = lab.peer(false);
        lab.start(peer, List.of(dials));
        rename(peer, name);
        return peer;
    }

    private static Database database(SimulatedPeer peer) {
        return Lab.process(peer).database();
    }

    private static void rename(SimulatedPeer peer, String name) {
        database(peer).presence().introduce(new PeerDescription(name, "Linux", "1", "{}"));
    }

    private static List<String> names(SimulatedPeer peer) {
        return database(peer).presence().graph().others().stream()
                .map(PresenceGraph.Member::description)
                .filter(Objects::nonNull)
                .map(PeerDescription::deviceName)
                .toList();
    }

    private static PeerKey invented(int number) {
        return PeerKey.of(ByteBuffer.allocate(PeerKey.LENGTH)
                .put((byte) 3)
                .putInt(PeerKey.LENGTH - Long.BYTES, number + 1)
                .array());
    }

    /** A frame with one record in the form of version 0.1, from a late epoch. */
    private static byte[] news(PeerKey owner, PeerKey signer, String name, List<PeerKey> links) {
        ByteWriter record =
                new ByteWriter().bytes(owner.bytes()).varint(1L << 60).varint(0).u8(0);
        record.text(name).text("").text("").text("{}").varint(links.size());
        links.stream().sorted().forEach(link -> record.bytes(link.bytes()).text("tcp"));
        byte[] bytes = record.toByteArray();
        byte[] signed = new ByteWriter().u8(0).text("presence").bytes(bytes).toByteArray();
        return ChannelId.PRESENCE
                .newFrame(256)
                .u8(2)
                .blob(bytes)
                .bytes(new SimulatedSignatures(signer).sign(signed))
                .toByteArray();
    }

    private long presenceBytesDuring(Runnable scenario) {
        long[] bytes = new long[1];
        lab.network.tap((from, to, frame) -> bytes[0] += frame[0] == ChannelId.PRESENCE.number() ? frame.length : 0);
        scenario.run();
        return bytes[0];
    }

    @Test
    void forged_records_do_not_displace_genuine_ones() {
        rename(c, "genuine");
        for (int ms = 0; ms < 2_000; ms++) {
            intruder.atB.received(news(c.peerKey(), intruder.key, "forged", List.of(b.peerKey())));
            intruder.atB.received(news(b.peerKey(), intruder.key, "forged", List.of()));
            lab.run(1);
        }

        assertThat(names(a)).containsExactly("b", "genuine");
        assertThat(intruder.faults).contains("it sent a presence record that its owner has not signed");
    }

    @Test
    void invented_peers_without_a_confirmed_link_are_neither_shown_nor_relayed() {
        long relayed = presenceBytesDuring(() -> {
            for (int i = 1; i <= 2_000; i++) {
                intruder.atB.received(news(invented(i), invented(i), "invented", List.of(c.peerKey(), intruder.key)));
            }
            lab.run(5_000);
        });

        assertThat(relayed).isZero();
        assertThat(names(b)).containsExactly("a", "c");
    }

    @Test
    void a_flood_of_invented_peers_hides_no_honest_peer() {
        Tuning small = Tuning.production().with(ChannelThreshold.PRESENCE_ROSTER_BYTES, 200_000);
        try (Tuning.Scope scope = small.install()) {
            List<PeerKey> crowd =
                    IntStream.rangeClosed(1, 600).mapToObj(i -> invented(i)).toList();
            List<PeerKey> links =
                    Stream.concat(crowd.stream(), Stream.of(b.peerKey())).toList();
            intruder.atB.received(news(intruder.key, intruder.key, "intruder", links));
            peer("newcomer", c);
            for (PeerKey key : crowd) {
                intruder.atB.received(news(key, key, "invented", List.of(intruder.key)));
                lab.run(5);
            }
            lab.run(3_000);
            assertThat(names(a)).contains("b", "c", "newcomer", "invented").hasSizeLessThan(200);

            intruder.atB.closed();
            lab.run(4_000);
            assertThat(names(a)).containsExactly("b", "c", "newcomer");
        }
    }

    @Test
    void replayed_records_neither_undo_a_change_nor_revive_a_peer() {
        List<byte[]> recorded = List.copyOf(intruder.received);
        rename(c, "renamed");
        lab.run(2_000);
        recorded.forEach(intruder.atB::received);
        lab.run(2_000);
        assertThat(names(a)).containsExactly("b", "renamed");

        c.die(false);
        lab.run(90_000);
        long relayed = presenceBytesDuring(() -> {
            recorded.forEach(intruder.atB::received);
            lab.run(2_000);
        });
        assertThat(relayed).isZero();
        assertThat(names(b)).containsExactly("a");
    }

    @Test
    void an_unread_link_coalesces_presence_records() {
        intruder.isReading = false;
        for (int i = 0; i < 300; i++) {
            rename(c, "version " + i + ".");
            intruder.atB.received(EMPTY_KNOWN);
            lab.run(1_100);
        }
        assertThat(intruder.unreadBytes).isLessThan(17_000);

        intruder.received.clear();
        intruder.unreadBytes = 0;
        intruder.atB.drained();
        assertThat(intruder.received).hasSize(1);
        assertThat(new String(intruder.received.getFirst(), StandardCharsets.ISO_8859_1))
                .contains("version 299.");
    }

    @Test
    void a_peer_is_hidden_only_while_its_link_is_half_open() {
        lab.network.cut(b.address(), c.address());
        lab.run(20_000);
        assertThat(names(a)).containsExactly("b");
        assertThat(names(c)).isEmpty();

        lab.network.healAll();
        lab.run(20_000);
        assertThat(names(a)).containsExactly("b", "c");
    }

    @Test
    void an_identity_is_shown_only_while_the_authority_vouches_for_it() {
        long nowMs = Lab.process(a).wallMs();
        Value.Struct role =
                Value.Struct.builder().put("role", Value.of("manager")).build();
        Grant grant = new Grant("ann", Permissions.ALL, role, false, nowMs, nowMs + 3_600_000);
        SimulatedSignatures authority = new SimulatedSignatures(SimulatedAuthority.KEY);
        Attestation genuine = Attestation.sign(c.peerKey(), grant, authority::sign);
        database(a).setLogin(new Login(Grant.UNRESTRICTED, List.of(SimulatedAuthority.KEY)));

        assertThat(shownAfter(grant, genuine))
                .as("through a relay without a login")
                .isEqualTo(genuine);
        assertThat(shownAt(grant.expiresAtMs())).isNull();
        assertThat(shownAfter(grant, Attestation.sign(c.peerKey(), grant, new SimulatedSignatures(c.peerKey())::sign)))
                .as("its own word")
                .isNull();
        assertThat(shownAfter(grant, Attestation.sign(b.peerKey(), grant, authority::sign)))
                .as("that of another device")
                .isNull();

        assertThat(shownAfter(grant, genuine)).isEqualTo(genuine);
        database(a).revocations().add(SimulatedAuthority.revoke("ann", nowMs), failure -> {});
        assertThat(shownAt(nowMs)).as("revoked").isNull();
        rename(c, "again");
        assertThat(shownAfter(grant, genuine)).as("revoked, in a new record").isNull();
        assertThat(names(a)).containsExactly("b", "again");
    }

    private @Nullable Attestation shownAfter(Grant grant, Attestation claimed) {
        database(c).setLogin(new Login(grant, List.of(SimulatedAuthority.KEY), claimed));
        lab.run(15_000);
        return shownAt(Lab.process(a).wallMs());
    }

    private @Nullable Attestation shownAt(long wallMs) {
        return Objects.requireNonNull(database(a).presence().graph().member(c.peerKey()))
                .identityAt(wallMs);
    }
}
