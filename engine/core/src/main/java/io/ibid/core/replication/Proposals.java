package io.ibid.core.replication;

import static io.ibid.core.threshold.StoreThreshold.LOG_FRAGMENT_BYTES;
import static io.ibid.core.threshold.StoreThreshold.LOG_LINGER_MS;
import static io.ibid.core.threshold.StoreThreshold.LOG_UNCONFIRMED_BYTES;

import io.ibid.core.env.Clock;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * Sends the batches of one term to the log, and again if they are lost. Batches gather in an open entry until a writer
 * waits for them, so one record carries a whole group commit. A sequence number always names the same bytes, which
 * makes resending harmless.
 */
final class Proposals {

    @SuppressWarnings("ArrayRecordComponent")
    private record Sent(long sequence, boolean endsEntry, byte[] record) {}

    private final long claim;
    private final LogClient log;
    private final Clock clock;
    private final Runnable onTorn;
    private final ByteWriter open = new ByteWriter();
    private long openedAtMs;
    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
    private long inFlightBytes;
    private long nextSequence;
    /** The log has every entry below this sequence number. */
    private long confirmed;
    /** Every batch of a closed entry lies below this sequence number. */
    private long written;
    /** A barrier waits for {@link #confirmed} to reach this. */
    private long awaited;

    private long progressAtMs;
    private Resend resend = new Resend(0);

    /** @param onTorn must end the term, because a full heap has left an entry half written or half sent */
    Proposals(long claim, LogClient log, Clock clock, Runnable onTorn) {
        this.claim = claim;
        this.log = log;
        this.clock = clock;
        this.onTorn = onTorn;
    }

    boolean hasCapacity() {
        return !LOG_UNCONFIRMED_BYTES.isReachedBy(inFlightBytes);
    }

    void add(Batch batch) {
        if (open.size() == 0) {
            openedAtMs = clock.monotonicMs();
        }
        try {
            PartCodec.append(batch.operations(), open);
        } catch (OutOfMemoryError full) {
            onTorn.run();
            throw full;
        }
        if (LOG_FRAGMENT_BYTES.isReachedBy(open.size())) {
            sendEntry();
        }
    }

    /** Sends the open entry, and returns the sequence number below which all batches lie. */
    long flush() {
        if (open.size() > 0) {
            sendEntry();
        }
        return written;
    }

    /** Returns a sequence number whose confirmation covers every batch so far. */
    long coveringAll() {
        return open.size() > 0 ? nextSequence + 1 : written;
    }

    long nextSequence() {
        return nextSequence;
    }

    long confirmed() {
        return confirmed;
    }

    /**
     * Ensures that an entry with at least this sequence number is sent, either now or when those in flight are
     * confirmed.
     */
    void request(long sequence) {
        awaited = Math.max(awaited, sequence + 1);
        sendIfAwaited();
    }

    private void sendIfAwaited() {
        if (awaited > nextSequence && inFlight.isEmpty()) {
            sendEntry();
        }
    }

    private void sendEntry() {
        try {
            sendFragments();
        } catch (OutOfMemoryError full) {
            onTorn.run();
            throw full;
        }
    }

    private void sendFragments() {
        if (inFlight.isEmpty()) {
            progressed();
        }
        if (open.size() > 0) {
            PartCodec.append(List.of(TermHistory.mark(claim, nextSequence)), open);
        }
        byte[] entry = open.toByteArray();
        int from = 0;
        do {
            int to = from + LOG_FRAGMENT_BYTES.cap(entry.length - from);
            send(new LogRecord.Fragment(
                    claim, nextSequence++, to == entry.length, Arrays.copyOfRange(entry, from, to)));
            from = to;
        } while (from < entry.length);
        if (entry.length > 0) {
            written = nextSequence;
        }
        if (entry.length > LOG_FRAGMENT_BYTES.value()) {
            open.discardBuffer();
        } else {
            open.clear();
        }
    }

    private void send(LogRecord.Fragment fragment) {
        byte[] record = fragment.encode();
        inFlight.add(new Sent(fragment.sequence(), fragment.endsEntry(), record));
        inFlightBytes += record.length;
        log.append(record);
    }

    /** Records that the log has accepted this term's fragments below the sequence number. */
    void accepted(long sequence) {
        while (!inFlight.isEmpty() && inFlight.element().sequence() < sequence) {
            Sent sent = inFlight.remove();
            inFlightBytes -= sent.record().length;
            confirmed = sent.endsEntry() ? sent.sequence() + 1 : confirmed;
            progressed();
        }
        sendIfAwaited();
    }

    private void progressed() {
        progressAtMs = clock.monotonicMs();
        resend = new Resend(progressAtMs);
    }

    /** Returns for how long records have been in flight without any being confirmed. */
    long silenceMs() {
        return inFlight.isEmpty() ? 0 : clock.monotonicMs() - progressAtMs;
    }

    /** @param readOffset the next offset to read */
    void tick(long readOffset) {
        long now = clock.monotonicMs();
        // The first record is lost, so all the others follow a gap.
        if (!inFlight.isEmpty() && resend.tryBegin(log, readOffset, now)) {
            inFlight.forEach(sent -> log.append(sent.record()));
        }
        if (open.size() > 0 && inFlight.isEmpty() && LOG_LINGER_MS.isReachedBy(now - openedAtMs)) {
            sendEntry();
        }
    }
}
