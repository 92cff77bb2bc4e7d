package io.ibid.core.removal;

import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.read.Published;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores a server's logins in its {@link LoginLedger}. It repeats the writes that fail, because a device may never
 * connect again, and deliver its changes only through neighbours. Loop only.
 */
public final class LoginRecorder {
    private static final Logger log = Logs.of(LoginRecorder.class);

    private static final long RETRY_MS = 2_000;
    private static final List<ErrorCode> FINAL_FAILURES =
            List.of(ErrorCode.STORE_CLOSED, ErrorCode.CLUSTER_UNAVAILABLE, ErrorCode.CLUSTER_OUTCOME_UNKNOWN);

    private final Supplier<Writer> writers;
    private final Supplier<Published> snapshots;
    private final Timers timers;

    /** The newest login of each user and device whose write has failed. A retry is scheduled unless this is empty. */
    private final Map<UserOnDevice, LoginOnDevice> unrecorded = new LinkedHashMap<>();

    private record UserOnDevice(PeerKey device, String user) {}

    /** @param snapshots opens the newest durable state */
    public LoginRecorder(Supplier<Writer> writers, Supplier<Published> snapshots, Timers timers) {
        this.writers = writers;
        this.snapshots = snapshots;
        this.timers = timers;
    }

    /**
     * Stores the login, unless it is known or the database has no logins with sets.
     *
     * @param done called on the loop, perhaps at once, when the record is durable or its first write has failed. A full
     *     disk must not keep users from logging in, and a renewal does not wait for the write lock. It gets the failure if
     *     this server has closed or lost the lead, and so cannot retry. The login must then fail
     */
    public void record(LoginOnDevice login, Consumer<@Nullable Throwable> done) {
        DeviceHistory known = historyIfRecorded(login);
        if (known == null || known.with(login).equals(known)) {
            done.accept(null);
        } else if (known.isRenewedBy(login)) {
            write(login, ignored -> {});
            done.accept(null);
        } else {
            write(login, done);
        }
    }

    private void write(LoginOnDevice login, Consumer<@Nullable Throwable> done) {
        writers.get().submitBlob(head -> head.localState(LoginLedger.of(head).add(head, login)), decided -> {
            Throwable failure = decided instanceof Decided.Failed(Throwable cause) ? cause : null;
            boolean isFinal = failure instanceof IbidException known && FINAL_FAILURES.contains(known.code());
            if (failure != null && !isFinal) {
                retryLater(login, failure);
            }
            done.accept(isFinal ? failure : null);
        });
    }

    private void retryLater(LoginOnDevice login, Throwable cause) {
        if (unrecorded.isEmpty()) {
            log.warn("Recording the logins of devices failed, and will be retried: {}", cause.getMessage());
            timers.after(RETRY_MS, this::retry);
        }
        UserOnDevice key = new UserOnDevice(login.device(), login.grant().userId());
        unrecorded.remove(key);
        unrecorded.put(key, login);
    }

    private void retry() {
        List<LoginOnDevice> due = List.copyOf(unrecorded.values());
        unrecorded.clear();
        due.forEach(login -> write(login, ignored -> {}));
    }

    /** Returns null if the login needs no record. */
    private @Nullable DeviceHistory historyIfRecorded(LoginOnDevice login) {
        if (login.grant().isServer() || login.grant().userId().isEmpty()) {
            return null;
        }
        try (Published state = snapshots.get()) {
            return login.template() == null && !LoginLedger.isInUse(state)
                    ? null
                    : LoginLedger.history(state, login.device());
        }
    }
}
