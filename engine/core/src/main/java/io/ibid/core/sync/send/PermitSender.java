package io.ibid.core.sync.send;

import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.Backoff;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.relay.KnownPermits;
import io.ibid.core.relay.KnownPermits.KnownPermit;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a signer's permits ahead of the first entry that needs them, and their renewals afterwards. It also retries the
 * signed versions that did not pass, because a signer's renewal or gain of rights is no event of this session. Loop
 * only.
 */
final class PermitSender {
    private static final long FIRST_RETRY_MS = 2_000;
    private static final long RETRY_MS_MAX = 60_000;

    /** The least delay for each refused document, which keeps the retries of many to a few bytes a second. */
    private static final long RETRY_MS_PER_DOCUMENT = 1_000;

    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer remote;
    private final Consumer<DocumentKey> retry;

    /** Allocated on demand, since most sessions never carry a device's signature. */
    private @Nullable SessionSigners signers;

    private final class SessionSigners {
        /** The signers whose permits the remote peer has from this session. It may have dropped earlier ones. */
        final SortedSet<Long> sent = new TreeSet<>();

        /** The documents with a version that was withheld or refused because its signer's permit has lapsed. */
        final SortedSet<DocumentKey> lapsed = new TreeSet<>();

        /** The documents that the remote peer has refused in spite of a valid permit. Its list bounds their number. */
        final SortedSet<DocumentKey> refused = new TreeSet<>();

        final Backoff backoff = new Backoff(FIRST_RETRY_MS, RETRY_MS_MAX);
        final CoalescingTimer timer =
                new CoalescingTimer(host.env().timers(), () -> session.event(PermitSender.this::retryRefused));
    }

    /** @param retry offers a document again */
    PermitSender(SyncHost host, SessionContext session, RemotePeer remote, Consumer<DocumentKey> retry) {
        this.host = host;
        this.session = session;
        this.remote = remote;
        this.retry = retry;
    }

    private SessionSigners signers() {
        if (signers == null) {
            signers = new SessionSigners();
        }
        return signers;
    }

    /** Sends this peer's own permit to a reader, and the renewals of others. It may hold what earlier permits have backed. */
    void start() {
        List<WritePermit> own = host.access().login().permits();
        if (!own.isEmpty() && host.access().relayPolicy(remote).signsSomething()) {
            sendOnce(KnownPermits.signerIdOf(own.getFirst()));
        }
        sendRenewals();
    }

    /** Called before an entry with this signature is written. */
    void sendFor(VersionSignature signature) {
        if (signature.isOfDevice()) {
            sendOnce(signature.signerId());
        }
    }

    private void sendOnce(long signerId) {
        if (signers().sent.add(signerId)) {
            send(signerId, List.of());
        }
    }

    private void sendRenewals() {
        if (host.access().isDevice() && remote.supportsPermits()) {
            new TreeMap<>(host.progress(remote).shownPermits()).forEach(this::send);
        }
    }

    private void send(long signerId, List<KnownPermit> shown) {
        List<KnownPermit> known = host.access()
                .verifier()
                .permits()
                .of(signerId, host.access().login().authorities());
        host.progress(remote).shownPermits().compute(signerId, (same, before) -> known.isEmpty() ? null : known);
        for (KnownPermit each : known) {
            // A server learns from a lapsed permit whose work it refuses.
            if (!shown.contains(each) && (each.isValid() || remote.isServer())) {
                session.send(new Message.Permit(each.permit().encode()));
            }
        }
    }

    /** Called when this peer has a further permit, of its own or of another signer. */
    void onPermitAdded() {
        sendRenewals();
        if (signers != null) {
            List<DocumentKey> due = List.copyOf(signers.lapsed);
            signers.lapsed.clear();
            due.forEach(retry);
        }
    }

    /** Beyond the bound, the document waits for a server's signature or for anti-entropy. */
    void onLapsed(DocumentKey key) {
        if (!SyncThreshold.LAPSED_DOCUMENTS.isReachedBy(signers().lapsed.size())) {
            signers().lapsed.add(key);
        }
    }

    /** Called for a refused document of which this peer carries a version with a valid permit. */
    void onRefused(List<DocumentKey> documents) {
        if (!documents.isEmpty()) {
            SessionSigners state = signers();
            state.refused.addAll(documents);
            if (!state.timer.isPending()) {
                state.timer.schedule(
                        Math.max(state.backoff.nextDelayMs(), state.refused.size() * RETRY_MS_PER_DOCUMENT));
            }
        }
    }

    private void retryRefused() {
        SessionSigners state = signers();
        // The remote peer may have dropped a permit at its bound, so each retry brings them again.
        state.sent.clear();
        List<DocumentKey> due = List.copyOf(state.refused);
        state.refused.clear();
        due.forEach(retry);
    }
}
