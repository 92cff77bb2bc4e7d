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
 * @param answeredAtMs when the request for it has ended. Another user's login since its issue has overtaken it
 */
public record LoginOnDevice(
        PeerKey device,
        @Nullable StoreId store,
        Grant grant,
        @Nullable PermissionsTemplate template,
        long clockAheadMs,
        long answeredAtMs) {
    private static final Logger log = Logs.of(LoginOnDevice.class);

    /** Creates a login that the device is known to use, so that no other has overtaken it. */
    public LoginOnDevice(
            PeerKey device,
            @Nullable StoreId store,
            Grant grant,
            @Nullable PermissionsTemplate template,
            long clockAheadMs) {
        this(device, store, grant, template, clockAheadMs, grant.issuedAtMs());
    }

    /**
     * Stores the login, unless it is known or the database has no logins with sets. Must be called on the loop.
     *
     * @param snapshots opens the newest durable state
     * @param done called on the loop, perhaps at once, when the record is durable or the failure is logged. A full
     *     disk must not keep users from logging in, and a renewal does not wait for the write lock
     */
    public void record(Writer writer, Supplier<Published> snapshots, Runnable done) {
        DeviceHistory known = historyIfRecorded(snapshots);
        if (known == null || known.with(this).equals(known)) {
            done.run();
        } else if (known.isRenewedBy(this)) {
            write(writer, () -> {});
            done.run();
        } else {
            write(writer, done);
        }
    }

    private void write(Writer writer, Runnable done) {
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

    /** Returns null if this login needs no record. */
    private @Nullable DeviceHistory historyIfRecorded(Supplier<Published> snapshots) {
        if (grant.isServer() || grant.userId().isEmpty()) {
            return null;
        }
        try (Published state = snapshots.get()) {
            return template == null && !LoginLedger.isInUse(state) ? null : LoginLedger.history(state, device);
        }
    }
}
