package io.ibid.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.sync.LanMode;
import io.ibid.runtime.sync.LanStatus;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Discovery runs for as long as a device has a valid certificate. It multicasts on loopback only. */
@Tag("slow")
final class LoginDiscoveryTest {
    private final List<OpenDatabase> devices = new ArrayList<>();
    private MockIdentityService service;

    @TempDir
    Path directory;

    @BeforeEach
    void open() throws Exception {
        System.setProperty(InterfaceFilter.PROPERTY, "loopback");
        service = new MockIdentityService(directory.resolve("server"));
    }

    @AfterEach
    void close() throws Exception {
        devices.forEach(OpenDatabase::close);
        service.close();
        System.clearProperty(InterfaceFilter.PROPERTY);
    }

    private OpenDatabase start(String name) {
        OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(directory.resolve(name), "shop"));
        devices.add(device);
        device.sync().logins().expect(service.address);
        device.sync().configureLan(LanMode.MDNS, 0);
        device.sync().start(List.of(), List.of());
        return device;
    }

    private static LanStatus.State state(OpenDatabase device) {
        return device.sync().lanStatus().state();
    }

    @Test
    void a_login_starts_discovery_whether_it_arrives_later_or_was_kept() throws Exception {
        OpenDatabase first = start("first");
        assertThat(first.sync().lanStatus()).isEqualTo(LanStatus.inactive(LanStatus.State.NO_CREDENTIAL));
        service.logIn(first, "staff");
        Wait.until(() -> state(first) == LanStatus.State.ON);
        first.close();

        OpenDatabase second = start("second");
        service.logIn(second, "staff");
        service.close();
        OpenDatabase restarted = start("first");
        assertThat(state(restarted)).isEqualTo(LanStatus.State.ON);
        Wait.until(() -> !restarted.sync().remotePeers().isEmpty());
    }

    @Test
    void discovery_ends_when_the_login_expires() throws Exception {
        OpenDatabase device = start("device");
        service.logIn(device, "staff");
        Wait.until(() -> state(device) == LanStatus.State.ON);

        service.accept(device.peerKey(), MockIdentityService.grant(Permissions.ALL, System.currentTimeMillis()), 1);
        device.sync().logins().login(service.address, "staff", "token");
        Wait.until(() -> state(device) == LanStatus.State.NO_CREDENTIAL);
        assertThat(device.sync().lanStatus().port()).isZero();
    }
}
