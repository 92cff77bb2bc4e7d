package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A new login keeps a session only if it is a later one with the same user and rights. */
class RenewalTest {
    private static final long LIFE_MS = 10_000;

    private final Shops shops = new Shops();
    private final Lab lab = shops.lab;
    private final SimulatedPeer device = lab.peer(false);
    private int hellos;

    private void start() {
        device.logIn(grant("ann", Shops.of("a"), Value.Struct.EMPTY, shops.wallMs()));
        lab.start(device, List.of(shops.server), AttachmentLab.ALL_PHOTOS);
        lab.run(1_000);
        lab.network.addTap((from, to, frame) -> hellos += frame[0] == 0 && Lab.isGreeting(frame) ? 1 : 0);
    }

    private static Grant grant(String user, Permissions permissions, Value.Struct metadata, long issuedAtMs) {
        return new Grant(user, permissions, metadata, false, issuedAtMs, issuedAtMs + LIFE_MS);
    }

    /** Returns whether the session has survived the login. */
    private boolean logIn(Grant grant) {
        hellos = 0;
        device.logIn(grant);
        lab.network.renewed(device.address());
        lab.run(200);
        return hellos == 0;
    }

    private boolean renew() {
        return logIn(grant("ann", Shops.of("a"), Value.Struct.EMPTY, shops.wallMs()));
    }

    @Test
    void a_renewed_session_lasts_until_its_last_login_expires() {
        start();
        long head = Lab.head(device);
        for (int i = 0; i < 10; i++) {
            assertThat(renew()).isTrue();
            lab.run(LIFE_MS / 2);
            assertThat(hellos).isZero();
        }
        assertThat(Lab.head(device)).isEqualTo(head);
        shops.put(shops.server, "a/1", "in time");
        lab.run(LIFE_MS / 2);
        shops.put(shops.server, "a/2", "too late");
        lab.run(1_000);
        assertThat(shops.wasSent(device, "in time")).isTrue();
        assertThat(shops.wasSent(device, "too late")).isFalse();
    }

    @Test
    void any_other_login_restarts_the_session_at_once() {
        start();
        Value.Struct tagged = Value.Struct.builder().put("shop", Value.of("a")).build();
        assertThat(logIn(grant("ann", Shops.of("a"), tagged, shops.wallMs()))).isFalse();
        assertThat(logIn(grant("bob", Shops.of("a"), tagged, shops.wallMs()))).isFalse();
        assertThat(logIn(grant("bob", Shops.of("b"), tagged, shops.wallMs()))).isFalse();
        assertThat(logIn(grant("bob", Shops.of("b"), tagged, shops.wallMs() - 1_000)))
                .isFalse();
        assertThat(logIn(grant("bob", Shops.of("b"), tagged, shops.wallMs()))).isTrue();
    }

    @Test
    void a_revocation_ends_a_renewed_session() {
        start();
        assertThat(renew()).isTrue();
        assertThat(shops.revoke(shops.server, SimulatedAuthority.revoke("ann", shops.wallMs())))
                .isNull();
        shops.put(shops.server, "a/1", "secret");
        lab.run(3_000);
        assertThat(shops.wasSent(device, "secret")).isFalse();
    }
}
