package io.ibid.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Revocation;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.route.Tunnel;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.Identity;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server queries a device through a relay that has a login of its own, and that reads and changes what it forwards.
 */
@Tag("slow")
class RoutedQueryTest {
    private static final int OPEN = 1;
    private static final int DATA = 2;
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    Path folder;

    private final RelayChain chain = new RelayChain(3, null);
    private final List<Consumer<RemoteResponse>> running = new ArrayList<>();
    private CertificateAuthority authority;

    @BeforeEach
    void logIn() throws IOException {
        authority = newAuthority("own");
        chain.peers.get(0).logIn(authority, Grant.SERVER);
        chain.peers.get(1).logIn(authority, grant("relay", Permissions.ALL));
        chain.peers.get(2).logIn(authority, grant("till", Permissions.NONE));
    }

    private CertificateAuthority newAuthority(String name) throws IOException {
        Files.createDirectories(
                folder.resolve(name).resolve(CertificateAuthority.FILE).getParent());
        return CertificateAuthority.open(folder.resolve(name), "shop", DataCipher.NONE);
    }

    private Grant grant(String user, Permissions permissions) {
        return new Grant(user, permissions, Value.Struct.EMPTY, false, chain.wallMs, chain.wallMs + HOUR_MS);
    }

    private void revoke(String user) {
        chain.revocations.add(
                Revocation.create("userID = '" + user + "'", Value.Struct.EMPTY, "", chain.wallMs, authority::sign));
    }

    private static int type(byte[] frame) {
        return frame[2];
    }

    /** Applies a change to one DATA frame, counted from 0. */
    private static Function<byte[], List<byte[]>> atData(int index, Function<byte[], List<byte[]>> change) {
        int[] seen = {0};
        return frame -> type(frame) == DATA && seen[0]++ == index ? change.apply(frame) : List.of(frame);
    }

    @Test
    void a_relay_reads_neither_request_nor_response_nor_the_user() {
        byte[] body = "the secret rows. ".repeat(60_000).getBytes(StandardCharsets.US_ASCII);
        chain.responder = done -> done.accept(new RemoteResponse.Rows(body));

        chain.send();

        assertThat(((RemoteResponse.Rows) chain.responses.getFirst()).body()).isEqualTo(body);
        assertThat(chain.requests.getFirst().statement()).isEqualTo(RelayChain.STATEMENT);
        assertThat(chain.end(1, 0).sentBytes()).isBetween((long) body.length, body.length * 102L / 100);
        for (RelayChain.End end : chain.peers.get(1).ends) {
            assertThat(end.sent)
                    .map(frame -> new String(frame, StandardCharsets.ISO_8859_1))
                    .noneMatch(text -> text.contains("salaries") || text.contains("secret") || text.contains("till"));
        }
        assertThat(chain.hasTimers()).isFalse();
    }

    @Test
    void whichever_frame_a_relay_changes_the_request_fails() {
        assertThat(chain.outcome()).isEqualTo("rows");
        for (RelayChain.End end : chain.peers.get(1).ends) {
            for (int index = 0; index < 3; index++) {
                end.tamper = atData(index, frame -> {
                    frame[frame.length - 1] ^= 1;
                    return List.of(frame);
                });
                assertThat(chain.outcome()).as("frame %d", index).contains("TLS");
            }
            end.tamper = List::of;
        }
        assertThat(chain.requests).allMatch(request -> request.statement().equals(RelayChain.STATEMENT));
        assertThat(chain.hasTimers()).isFalse();
    }

    @Test
    void replayed_frames_have_no_effect() {
        assertThat(chain.outcome()).isEqualTo("rows");
        List<byte[]> request = List.copyOf(chain.end(1, 2).sent);
        List<byte[]> response = new ArrayList<>(chain.end(1, 0).sent);

        for (byte[] frame : request) {
            chain.end(2, 1).handler.received(frame);
            chain.run();
        }
        assertThat(chain.requests).hasSize(1);

        chain.end(1, 2).tamper = atData(2, frame -> List.of(frame, frame));
        chain.send();
        assertThat(chain.requests).as("the frame with the request came twice").hasSizeLessThanOrEqualTo(2);
        assertThat(chain.lastOutcome()).contains("TLS");

        chain.end(1, 2).tamper = List::of;
        chain.end(1, 0).tamper = frame -> {
            byte[] old = response.removeFirst().clone();
            old[3] = frame[3]; // the number of the circuit
            return List.of(old);
        };
        assertThat(chain.outcome()).contains("TLS");
    }

    @Test
    void a_relay_cannot_answer_in_place_of_the_device() {
        chain.end(0, 1).tamper =
                frame -> List.of(type(frame) == OPEN ? new byte[] {frame[0], frame[1], OPEN, frame[3], 0} : frame);

        assertThat(chain.outcome()).contains("another peer answered in place of " + chain.peers.getLast().key);
        assertThat(chain.requests).isEmpty();
    }

    @Test
    void only_the_permissions_of_the_requester_count() {
        RelayChain.Peer requester = chain.peers.getFirst();
        for (String lacking : List.of("{\"read\":{\"everything\":true}}", "{\"remoteQuery\":true}")) {
            requester.logIn(authority, grant("ann", Permissions.parse((Value.Struct) Json.parse(lacking))));
            assertThat(chain.outcome()).contains("rejected", "remoteQuery and read.everything", "ann");
        }
        assertThat(chain.requests).isEmpty();

        requester.logIn(authority, grant("ann", Permissions.ALL));
        chain.peers.get(1).logIn(authority, grant("relay", Permissions.NONE));
        assertThat(chain.outcome()).isEqualTo("rows");
    }

    @Test
    void a_revoked_or_expired_requester_gets_nothing_even_if_its_query_is_running() {
        chain.peers.getFirst().logIn(authority, grant("ann", Permissions.ALL));
        chain.responder = running::add;
        chain.send();
        revoke("ann");
        running.getFirst().accept(new RemoteResponse.Rows(new byte[3]));
        chain.run();
        assertThat(chain.lastOutcome()).contains("login has expired or was revoked");
        assertThat(chain.outcome()).contains("its login was revoked");

        chain.peers.getFirst().logIn(authority, grant("ben", Permissions.ALL));
        chain.wallMs += HOUR_MS;
        assertThat(chain.outcome()).contains("its login has expired");
        assertThat(chain.requests).hasSize(1);
    }

    @Test
    void a_revoked_device_is_not_shown_the_request() {
        revoke("till");

        assertThat(chain.outcome()).contains("the login of the remote peer was revoked");
        assertThat(chain.requests).isEmpty();
    }

    @Test
    void strangers_can_neither_ask_nor_answer() throws IOException {
        CertificateAuthority other = newAuthority("other");
        RelayChain.Peer requester = chain.peers.getFirst();
        requester.identity = Identity.ANONYMOUS;
        assertThat(chain.outcome()).contains("TLS failed at");

        PeerCredential foreign = other.issue(requester.key, Grant.SERVER);
        requester.identity = new Identity(
                Identity.Mode.CERTIFIED,
                new PeerCredential(foreign.certificate(), foreign.grant(), authority.certificate()),
                true);
        assertThat(chain.outcome()).contains("TLS failed at");

        requester.logIn(authority, Grant.SERVER);
        chain.peers.getLast().logIn(other, grant("till", Permissions.ALL));
        assertThat(chain.outcome()).contains("a login of another server");
        chain.peers.getLast().identity = Identity.ANONYMOUS;
        assertThat(chain.outcome()).contains("TLS failed at");
        assertThat(chain.requests).isEmpty();
    }

    @Test
    void a_requester_cannot_claim_more_than_its_certificate_holds() {
        RelayChain.Peer requester = chain.peers.getFirst();
        PeerCredential modest = authority.issue(requester.key, grant("ann", Permissions.NONE));
        requester.identity = new Identity(
                Identity.Mode.CERTIFIED,
                new PeerCredential(modest.certificate(), Grant.SERVER, modest.authority()),
                true);

        assertThat(chain.outcome()).contains("not those of the certificate");
    }

    @Test
    void the_holders_of_one_shared_key_query_each_other() {
        RelayChain group = new RelayChain(3, SharedKey.parse(SharedKey.generatePem()));
        assertThat(group.outcome()).isEqualTo("rows");

        group.extend(SharedKey.parse(SharedKey.generatePem()));
        assertThat(group.outcome()).contains("another shared key");
    }

    @Test
    void a_tunnel_ends_at_a_second_request() {
        chain.responder = running::add;
        List<String> failures = new ArrayList<>();
        Tunnel[] opened = new Tunnel[1];
        chain.peers.getFirst().tunnels.open(chain.peers.getLast().key, tunnel -> {
            opened[0] = tunnel;
            return new Tunnel.Handler() {
                @Override
                public void received(byte[] frame) {}

                @Override
                public void drained() {}

                @Override
                public void failed(String reason) {
                    failures.add(reason);
                }
            };
        });
        byte[] ask = ChannelId.REMOTE_QUERIES
                .newFrame(32)
                .u8(1)
                .varint(1)
                .u8(0)
                .text("SELECT 1")
                .blob(new byte[] {(byte) 0xa0})
                .toByteArray();

        opened[0].send(ask);
        chain.run();
        assertThat(failures).isEmpty();
        opened[0].send(ask);
        chain.run();

        assertThat(chain.requests).hasSize(1);
        assertThat(chain.cancellations).isOne();
        assertThat(failures).singleElement().asString().contains("closed the connection");
    }

    @Test
    void a_device_without_a_credential_responds_only_over_a_link_that_it_has_dialled() {
        RelayChain anonymous = new RelayChain(3, null);
        assertThat(anonymous.outcome()).isEqualTo("rows");

        anonymous.end(2, 1).isDialler = false;
        assertThat(anonymous.outcome()).contains("TLS failed at");
    }

    @Test
    void a_broken_route_ends_the_request_at_both_ends() {
        chain.responder = running::add;
        chain.send().run();
        chain.run();
        assertThat(chain.cancellations).isOne();

        chain.send();
        chain.cut(1, 2);
        assertThat(chain.lastOutcome())
                .contains("the route broke", chain.peers.getLast().key.toString());
        assertThat(chain.cancellations).isEqualTo(2);
        assertThat(chain.outcome()).contains("the route is out of date");
        assertThat(chain.hasTimers()).isFalse();
    }

    @Test
    void a_peer_of_an_earlier_version_is_avoided_or_named_as_the_cause() {
        chain.peers.get(1).isOldVersion = true;
        assertThat(chain.outcome()).contains("passes a peer of an earlier version");

        RelayChain ring = new RelayChain(5, null);
        RelayChain.Peer old = ring.new Peer(null);
        old.isOldVersion = true;
        ring.link(old, ring.peers.getFirst());
        ring.link(ring.peers.getLast(), old);
        ring.peers.add(1, old);
        assertThat(ring.outcome()).isEqualTo("rows");

        ring.peers.getLast().isOldVersion = true;
        assertThat(ring.outcome()).contains("the device runs version 0.1.0");
    }
}
