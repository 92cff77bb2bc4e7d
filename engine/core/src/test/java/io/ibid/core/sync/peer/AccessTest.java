package io.ibid.core.sync.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.relay.TestVerifiers;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccessTest {
    private static final PeerKey OWN = PeerKey.of(HexFormat.of().parseHex("02" + "07".repeat(32)));

    private final Access access = new Access(OWN, true, TestVerifiers.unused());

    private static RemotePeer remote(boolean isServer) {
        return new RemotePeer(
                PeerKey.of(new byte[PeerKey.LENGTH]),
                new StoreId(0, 1),
                Grant.unrestricted(isServer),
                isServer,
                0,
                0,
                false);
    }

    private static DocumentKey told(String peer) {
        return new DocumentKey(DocumentKey.SMALL_PEER_INFO, DocumentId.of(Value.of(peer)));
    }

    @Test
    void a_device_may_read_only_its_own_information() {
        RemotePeer device = remote(false);
        assertThat(access.mayRead(device, told(device.peerKey().toString()))).isTrue();
        assertThat(access.mayRead(device, told("another"))).isFalse();
        assertThat(access.mayReadAll(device, DocumentKey.SMALL_PEER_INFO)).isFalse();
        assertThat(access.mayReadAll(device, "cars")).isTrue();
    }

    @Test
    void only_the_device_and_servers_may_write_its_information() {
        RemotePeer device = remote(false);
        assertThat(access.mayWrite(device, told(device.peerKey().toString()))).isTrue();
        assertThat(access.mayWrite(device, told("another"))).isFalse();
        assertThat(access.mayWrite(remote(true), told("another"))).isTrue();
    }

    @Test
    void a_device_sends_no_information_but_its_own() {
        Access ofDevice = new Access(OWN, false, TestVerifiers.unused());
        assertThat(ofDevice.mayRead(remote(true), told(OWN.toString()))).isTrue();
        assertThat(ofDevice.mayRead(remote(true), told("another"))).isFalse();
        assertThat(ofDevice.mayRead(remote(false), told(OWN.toString()))).isFalse();
    }

    @Test
    void a_server_may_read_what_all_have_told() {
        assertThat(access.mayRead(remote(true), told("another"))).isTrue();
        assertThat(access.mayReadAll(remote(true), DocumentKey.SMALL_PEER_INFO)).isTrue();
    }

    @Test
    void a_login_without_permissions_still_exchanges_its_information() {
        Grant none = new Grant("ann", Permissions.NONE, Value.Struct.EMPTY, false, 1, Grant.NEVER);
        RemotePeer device = new RemotePeer(OWN, new StoreId(0, 1), none, false, 0, 0, false);
        access.setLogin(new Login(none, List.of()));
        DocumentKey own = told(OWN.toString());
        assertThat(List.of(access.mayRead(device, own), access.mayWrite(device, own), access.mayReceive(own)))
                .containsOnly(true);
        assertThat(access.mayCompare(device, told("another"))).isFalse();
    }
}
