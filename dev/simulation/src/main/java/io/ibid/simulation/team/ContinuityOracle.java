package io.ibid.simulation.team;

import io.ibid.core.auth.Grant;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks what a change of rights must leave alone on one device: its rightful edits (M3), its session with the server
 * (M6), its other documents (M7), and the older memberships in its credential (M8). Only M8 holds without sets. One thread.
 */
final class ContinuityOracle {
    private static final long NEVER = -1;

    private final SimulatedPeer device;
    private final VirtualTime time;
    private final RightsHistory history;
    private final Checks checks;

    /** The documents whose eviction the app has requested, once for each request that is not published yet. */
    private final List<DocumentKey> evicting = new ArrayList<>();

    /** The user of the device's last login; null after a logout. */
    private @Nullable String user;

    /** When the user has last changed, or the store was restored. */
    private long resetUs;

    /** By user: the time of the login behind the last credential. */
    private final Map<String, Long> lastLoginMs = new HashMap<>();

    /** Whether a credential with an earlier date is on its way, so that a new session may still use the former one. */
    private boolean awaitsBackdatedLogin;

    /** The device has acknowledged the server's state of this time, under its present user. */
    private long informedUs = NEVER;

    ContinuityOracle(SimulatedPeer device, VirtualTime time, RightsHistory history, Checks checks) {
        this.device = device;
        this.time = time;
        this.history = history;
        this.checks = checks;
    }

    void onLogin(@Nullable String next) {
        if (!Objects.equals(next, user) || awaitsBackdatedLogin) {
            user = next;
            awaitsBackdatedLogin = false;
            reset();
        }
    }

    void reset() {
        resetUs = time.nowUs();
        informedUs = NEVER;
    }

    void onEvicting(List<DocumentKey> keys) {
        evicting.addAll(keys);
    }

    void onCommit(Commit commit) {
        for (Touch touch : commit.touched()) {
            DocumentKey key = touch.key();
            if (touch.evicted()
                    && !evicting.remove(key)
                    && user != null
                    && informedUs != NEVER
                    && HoldingsOracle.isShown(commit.before().record(key))
                    && !HoldingsOracle.isShown(commit.after().record(key))) {
                checks.count("M7 evictions");
                if (history.sinceUs(user, RightsHistory.Kind.READS, key) <= informedUs) {
                    report("M7", "evicts the readable " + TeamSchema.name(key));
                }
            }
        }
    }

    void onIssued(Grant credential) {
        String holder = credential.userId();
        Long beforeMs = lastLoginMs.put(holder, credential.issuedAtMs());
        if (beforeMs != null && credential.issuedAtMs() < beforeMs) {
            reset(); // the server's clock went back, and only a later login renews a session
            awaitsBackdatedLogin = true;
        }
        history.onEvaluated(credential);
        long floodedUs = TeamSchema.floodOf(holder).stream()
                .mapToLong(key -> history.earliestSeniorityUs(credential, key))
                .min()
                .orElseThrow();
        for (Value job : TeamSchema.JOB_IDS) {
            DocumentKey key = TeamSchema.member(job, holder);
            if (floodedUs != Long.MAX_VALUE && history.sinceUs(holder, RightsHistory.Kind.IS_MEMBER, key) < floodedUs) {
                checks.count("M8 older memberships");
                if (!credential.permissions().mayWrite(key.collection(), key.id())) {
                    checks.report("M8", "newer memberships displace " + TeamSchema.name(key) + " from a credential");
                }
            }
        }
    }

    private void report(String invariant, String what) {
        checks.report(invariant, user + " on " + device.address() + " " + what);
    }

    /** @param committedUs the time of each commit of the server that accepts the connection */
    Uplink onConnected(Map<Long, Long> committedUs) {
        return new Uplink(committedUs);
    }

    /** One connection to the server. */
    final class Uplink {
        private final long openedUs = time.nowUs();
        private final Map<Long, Long> committedUs;
        private final Map<DocumentKey, Long> firstSentUs = new HashMap<>();
        private boolean hasSynced;

        private Uplink(Map<Long, Long> committedUs) {
            this.committedUs = committedUs;
        }

        /** The database learns of another user before the app does. */
        private boolean isChecked() {
            SimulatedPeer.Process process = device.process();
            return device.capabilities.followsSets()
                    && user != null
                    && openedUs > resetUs
                    && process != null
                    && user.equals(process.database().sync().access().login().userId());
        }

        void onDeviceSent(Message message) {
            if (message instanceof Message.Chunk chunk) {
                chunk.entries().forEach(entry -> firstSentUs.putIfAbsent(entry.key(), time.nowUs()));
            } else if (message instanceof Message.Ack(long commit) && isChecked()) {
                checks.count("M6 units");
                hasSynced = true;
                informedUs = committedUs.getOrDefault(commit, informedUs);
            } else if (message instanceof Message.Fault fault && isChecked()) {
                check(fault);
            }
        }

        void onServerSent(Message message) {
            if (message instanceof Message.Refused refused && isChecked()) {
                refused.documents().forEach(this::check);
            } else if (message instanceof Message.Fault fault && isChecked()) {
                check(fault);
            }
        }

        private void check(Message.Refusal refusal) {
            if (refusal.reason() == SetAsideReason.PERMISSION) {
                checks.count("refusals");
                if (history.sinceUs(Objects.requireNonNull(user), RightsHistory.Kind.WRITES, refusal.key())
                        < firstSentUs.getOrDefault(refusal.key(), NEVER)) {
                    report("M3", "is refused the writable " + TeamSchema.name(refusal.key()));
                }
            }
        }

        /** A new login may end a session that has not begun to sync, since the store may still be changing its user. */
        private void check(Message.Fault fault) {
            if (fault.code() == FaultCode.RIGHTS
                    || fault.code() == FaultCode.AUTH
                    || (hasSynced && fault.text().contains("login"))) {
                report("M6", "loses the session with the server: " + fault.text());
            }
        }
    }
}
