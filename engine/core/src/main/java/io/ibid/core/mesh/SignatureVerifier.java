package io.ibid.core.mesh;

import io.ibid.core.auth.Attestation;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Verifies received records off the loop, one batch at a time. Each neighbour has a queue of its own and an equal share
 * of every batch, and the longest queue is shortened when all together are too large. So forged records neither
 * displace nor delay those from other neighbours. Loop only.
 */
final class SignatureVerifier {
    private static final Logger log = Logs.of(SignatureVerifier.class);

    interface Host {
        boolean isNews(PeerKey owner, PeerRecord.Version version);

        /** Returns the identity in the owner's current record, which needs no second check. */
        @Nullable
        Attestation verifiedIdentity(PeerKey owner);

        /**
         * Receives a record whose signature is valid. Its identity has been removed unless a trusted authority has
         * signed that.
         */
        void onVerified(SignedRecord record, PeerKey source);

        void onBatchEnded();
    }

    /** The latest unverified record of each owner from one neighbour, in the order of arrival. */
    private final class Queue {
        private final LinkedHashMap<PeerKey, SignedRecord> records = new LinkedHashMap<>();
        private final ChannelLink source;
        private long bytes;

        Queue(ChannelLink source) {
            this.source = source;
        }

        void add(SignedRecord record) {
            SignedRecord replaced = records.put(record.record().owner(), record);
            count(record.size() - (replaced == null ? 0 : replaced.size()));
        }

        SignedRecord removeFirst() {
            SignedRecord first = records.pollFirstEntry().getValue();
            count(-first.size());
            return first;
        }

        private void count(long change) {
            bytes += change;
            totalBytes += change;
        }
    }

    private static final class Check {
        private final ChannelLink source;
        private final SignedRecord record;
        private final @Nullable Attestation knownIdentity;
        /** Set off the loop; null if the record is forged. */
        private @Nullable SignedRecord verified;

        Check(ChannelLink source, SignedRecord record, @Nullable Attestation knownIdentity) {
            this.source = source;
            this.record = record;
            this.knownIdentity = knownIdentity;
        }
    }

    private final Signatures signatures;
    private final Offload offload;
    private final Host host;
    /** The queues by neighbour. An empty queue is removed. */
    private final Map<PeerKey, Queue> queues = new LinkedHashMap<>();

    private List<PeerKey> authorities = List.of();
    private long totalBytes;
    private boolean isBusy;
    /** A peer that forges one record may forge thousands, so only the first is logged as a warning. */
    private boolean hasWarned;

    SignatureVerifier(Signatures signatures, Offload offload, Host host) {
        this.signatures = signatures;
        this.offload = offload;
        this.host = host;
    }

    /**
     * Sets the authorities whose attestations are trusted, and returns whether they have changed. A batch that is in
     * flight during a change is discarded.
     */
    boolean setAuthorities(List<PeerKey> keys) {
        boolean isChanged = !keys.equals(authorities);
        authorities = keys;
        return isChanged;
    }

    void add(ChannelLink source, SignedRecord record) {
        queues.computeIfAbsent(source.peerKey(), neighbour -> new Queue(source)).add(record);
        while (ChannelThreshold.PRESENCE_UNVERIFIED_BYTES.isExceededBy(totalBytes)) {
            Collections.max(queues.values(), Comparator.comparingLong(queue -> queue.bytes))
                    .removeFirst();
            queues.values().removeIf(queue -> queue.records.isEmpty());
        }
    }

    /** Drops the queued records of a former neighbour. Its next link starts with a full exchange. */
    void discard(PeerKey neighbour) {
        Queue queue = queues.remove(neighbour);
        totalBytes -= queue == null ? 0 : queue.bytes;
    }

    void start() {
        List<Check> batch = isBusy ? List.of() : takeBatch();
        if (batch.isEmpty()) {
            return;
        }
        isBusy = true;
        List<PeerKey> trusted = authorities;
        offload.run(() -> batch.forEach(check -> check.verified = verify(check, trusted)), failure -> {
            isBusy = false;
            if (failure != null) {
                log.warn("Ignoring {} presence records: their signatures could not be verified", batch.size(), failure);
            } else if (trusted.equals(authorities)) {
                batch.forEach(this::deliver);
                host.onBatchEnded();
            }
            start();
        });
    }

    /**
     * Takes records from all neighbours in round-robin order. Most records arrive on several links, and are verified
     * once.
     */
    private List<Check> takeBatch() {
        List<Check> batch = new ArrayList<>();
        Map<PeerKey, SignedRecord> taken = new LinkedHashMap<>();
        while (!queues.isEmpty() && !ChannelThreshold.PRESENCE_VERIFIED_RECORDS.isReachedBy(batch.size())) {
            queues.values().forEach(queue -> {
                SignedRecord signed = queue.removeFirst();
                PeerKey owner = signed.record().owner();
                if (host.isNews(owner, signed.record().version()) && !signed.isSame(taken.put(owner, signed))) {
                    batch.add(new Check(queue.source, signed, host.verifiedIdentity(owner)));
                }
            });
            queues.values().removeIf(queue -> queue.records.isEmpty());
        }
        return batch;
    }

    /** Runs off the loop. */
    private @Nullable SignedRecord verify(Check check, List<PeerKey> trusted) {
        if (!check.record.isGenuine(signatures)) {
            return null;
        }
        PeerRecord record = check.record.record();
        Attestation identity = record.identity();
        boolean isBelieved = identity == null
                || identity.equals(check.knownIdentity)
                || trusted.stream().anyMatch(authority -> identity.isSignedBy(authority, record.owner(), signatures));
        return isBelieved ? check.record : check.record.withoutIdentity();
    }

    private void deliver(Check check) {
        if (check.verified != null) {
            host.onVerified(check.verified, check.source.peerKey());
            return;
        }
        check.source.reportFault("it sent a presence record that its owner has not signed");
        log.atLevel(hasWarned ? Level.DEBUG : Level.WARN)
                .log(
                        "Ignoring a presence record from {}: it is not signed by the peer that it describes",
                        check.source.peerKey());
        hasWarned = true;
    }
}
