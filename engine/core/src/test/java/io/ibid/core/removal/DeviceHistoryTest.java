package io.ibid.core.removal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import org.junit.jupiter.api.Test;

class DeviceHistoryTest {
    private static final PermissionsTemplate TEMPLATE = PermissionsTemplate.parse((Value.Struct) Json.parse("""
            {"sets": [{"name": "mine", "query": "SELECT _id FROM jobs WHERE shop = {{shop}}"}],
             "write": {"queriesByCollection": {"jobs": ["_id IN {{mine}}"]}}}"""));

    @Test
    void a_login_with_other_claims_is_no_renewal() {
        DeviceHistory history = DeviceHistory.EMPTY.with(login("north", 1));

        assertThat(history.isRenewedBy(login("north", 2))).isTrue();
        assertThat(history.isRenewedBy(login("south", 2))).isFalse();
    }

    private static LoginOnDevice login(String shop, long issuedAtMs) {
        return new LoginOnDevice(
                PeerKey.of(new byte[33]),
                null,
                new Grant("ann", Permissions.NONE, Value.Struct.EMPTY, /* isServer= */ false, issuedAtMs, Grant.NEVER),
                TEMPLATE.withClaims(
                        Value.Struct.EMPTY.with("shop", Value.of(shop)).with("iat", Value.of(issuedAtMs))),
                0);
    }
}
