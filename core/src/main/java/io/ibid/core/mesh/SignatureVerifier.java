package io.ibid.core.mesh;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Verifies the signatures of received records off the loop, one batch at a time. Only the latest record of each owner waits, and their total
 * size is bounded, so that a remote peer cannot fill the memory. Loop only.
 */
final class SignatureVerifier {
    private static final Logger log = Logs.of(SignatureVerifier.class);

    private final Signatures signatures;
    private final Offload offload;
    private final BiConsumer<PresencePeer, SignedRecord> genuine;
    private final Runnable done;
    private SortedMap<PeerKey, Received> waiting = new TreeMap<>();
    private long bytes;
    private boolean isBusy;
    /** A peer that forges one record may forge thousands, so only the first is logged as a warning. */
    private boolean hasWarned;

    private record Received(PresencePeer from, SignedRecord record) {}

    /**
     * @param genuine called with each record that its owner has signed, and the remote peer that sent it
     * @param done called after each batch
     */
    SignatureVerifier(
            Signatures signatures, Offload offload, BiConsumer<PresencePeer, SignedRecord> genuine, Runnable done) {
        this.signatures = signatures;
        this.offload = offload;
        this.genuine = genuine;
        this.done = done;
    }

    void add(PresencePeer from, SignedRecord record) {
        PeerKey owner = record.record().owner();
        Received before = waiting.get(owner);
        boolean isLatest = before == null
                || record.record().version().isAfter(before.record().record().version());
        if (isLatest && !ChannelThreshold.PRESENCE_UNVERIFIED_BYTES.isExceededBy(bytes + record.bytes().length)) {
            bytes += record.bytes().length;
            waiting.put(owner, new Received(from, record));
        }
    }

    void start() {
        if (isBusy || waiting.isEmpty()) {
            return;
        }
        isBusy = true;
        List<Received> batch = List.copyOf(waiting.values());
        waiting = new TreeMap<>();
        bytes = 0;
        List<Received> signed = new ArrayList<>();
        offload.run(
                () -> batch.stream()
                        .filter(received -> received.record().isGenuine(signatures))
                        .forEach(signed::add),
                failure -> {
                    isBusy = false;
                    if (failure != null) {
                        log.warn(
                                "Ignoring {} presence records: their signatures could not be verified",
                                batch.size(),
                                failure);
                        signed.clear();
                    } else if (signed.size() < batch.size()) {
                        log.atLevel(hasWarned ? Level.DEBUG : Level.WARN)
                                .log(
                                        "Ignoring {} of {} presence records: they are not signed by the peer that they describe",
                                        batch.size() - signed.size(),
                                        batch.size());
                        hasWarned = true;
                    }
                    signed.forEach(received -> genuine.accept(received.from(), received.record()));
                    done.run();
                    start();
                });
    }
}
