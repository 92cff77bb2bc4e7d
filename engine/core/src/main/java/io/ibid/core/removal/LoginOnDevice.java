package io.ibid.core.removal;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A login that a server has issued to a device, or has seen in its HELLO or RENEW.
 *
 * @param store null if the request does not name it, as before release 0.6.0
 * @param template null if the login has no sets
 * @param clockAheadMs by how much the device's clock is ahead of the server's; 0 if that is unknown
 */
public record LoginOnDevice(
        PeerKey device,
        @Nullable StoreId store,
        Grant grant,
        @Nullable PermissionsTemplate template,
        long clockAheadMs) {
    private static final Logger log = Logs.of(LoginOnDevice.class);

    /**
     * Stores the login, unless it is known or the database has no logins with sets. Must be called on the loop.
     *
     * @param snapshots opens the newest durable state
     * @param done called on the loop, perhaps at once, when the record is durable or the failure is logged. A full
     *     disk must not keep users from logging in
     */
    public void record(Writer writer, Supplier<Published> snapshots, Runnable done) {
        if (!isNews(snapshots)) {
            done.run();
            return;
        }
        writer.submitBlob(head -> head.localState(LoginLedger.of(head).add(head, this)), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.warn(
                        "Cannot record the login of user {} on device {}, so the user's self-grants pass until the device connects again: {}",
                        grant.userId(),
                        device,
                        cause.getMessage());
            }
            done.run();
        });
    }

    private boolean isNews(Supplier<Published> snapshots) {
        if (grant.isServer() || grant.userId().isEmpty()) {
            return false;
        }
        try (Published state = snapshots.get()) {
            if (template == null && !LoginLedger.isInUse(state)) {
                return false;
            }
            DeviceHistory known = LoginLedger.history(state, device);
            return !known.with(this).equals(known);
        }
    }
}
