package io.ibid.core.sync.receive;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies the signatures of relayed entries while they arrive, so that the decision finds them in the verifier's cache
 * and does not hold the write lock for them. It decides nothing. The sender gets no credit while entries wait here,
 * which bounds their number. Loop only.
 */
final class EarlyVerification {
    private final ReceiveContext context;
    private final Runnable onIdle;

    /** The entries that are not verified yet. A worker has the first ones whenever there are any. */
    private List<Message.Entry> unverified = new ArrayList<>();

    EarlyVerification(ReceiveContext context, Runnable onIdle) {
        this.context = context;
        this.onIdle = onIdle;
    }

    boolean isRunning() {
        return !unverified.isEmpty();
    }

    void add(List<Message.Entry> entries) {
        boolean wasRunning = isRunning();
        for (Message.Entry entry : entries) {
            if (entry.signature() != null
                    && !context.access().mayWrite(context.remote(), entry.key())
                    && entry.delta().complete()) {
                unverified.add(entry);
            }
        }
        if (!wasRunning && isRunning()) {
            start();
        }
    }

    private void start() {
        List<Message.Entry> entries = List.copyOf(unverified);
        List<PeerKey> authorities = context.access().login().authorities();
        Published snapshot = context.published();
        context.scan(
                snapshot, () -> entries.stream().allMatch(entry -> verify(entry, snapshot, authorities)), ignored -> {
                    unverified = new ArrayList<>(unverified.subList(entries.size(), unverified.size()));
                    if (unverified.isEmpty()) {
                        onIdle.run();
                    } else {
                        start();
                    }
                });
    }

    /** Runs off the loop. A version that is stored already needs no check. */
    private boolean verify(Message.Entry entry, Published snapshot, List<PeerKey> authorities) {
        Record stored = snapshot.record(entry.key());
        VersionSignature signature = entry.signature();
        return signature == null
                || (stored != null && entry.delta().vv().isAtMost(stored.vv()))
                || context.host().verifier().isSigned(authorities, entry.key(), entry.delta(), signature);
    }
}
