package io.ibid.core.removal;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.store.record.StoreId;
import org.jspecify.annotations.Nullable;

/**
 * A login that a server has issued to a device, or has seen in its HELLO or RENEW.
 *
 * @param store null if the request does not name it, as before release 0.6.0
 * @param template null if the login has no sets
 * @param clockAheadMs by how much the device's clock is ahead of the server's; 0 if that is unknown
 * @param answeredAtMs when the request for it has ended. Another user's login since its issue has overtaken it
 */
public record LoginOnDevice(
        PeerKey device,
        @Nullable StoreId store,
        Grant grant,
        @Nullable PermissionsTemplate template,
        long clockAheadMs,
        long answeredAtMs) {

    /** Creates a login that the device is known to use, so that no other has overtaken it. */
    public LoginOnDevice(
            PeerKey device,
            @Nullable StoreId store,
            Grant grant,
            @Nullable PermissionsTemplate template,
            long clockAheadMs) {
        this(device, store, grant, template, clockAheadMs, grant.issuedAtMs());
    }
}
