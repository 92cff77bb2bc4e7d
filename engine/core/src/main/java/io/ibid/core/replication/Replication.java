package io.ibid.core.replication;

import static io.ibid.core.threshold.StoreThreshold.LOG_CLAIM_LAG_RECORDS;
import static io.ibid.core.threshold.StoreThreshold.LOG_IDLE_MS;
import static io.ibid.core.threshold.StoreThreshold.LOG_TIMEOUT_MS;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.value.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of one replica. Its caller does the I/O:
 *
 * <ol>
 *   <li>{@link #attach} to a store, and seek to the offset that it returns;
 *   <li>pass each record to {@link #read}, write {@link #takeWrites} to the store, and call {@link #applied};
 *   <li>{@link #tick} several times a second;
 *   <li>when there is a {@link #term}, open the database on it; when it has ended, close the database and call
 *       {@link #stepDown}.
 * </ol>
 *
 * <p>The clock only times retries and ends terms. No safety depends on it.
 */
public final class Replication {

    /** Following, Claiming and Leading follow each other in a circle; a CLAIM that loses goes back to Following. */
    private sealed interface Phase {
        Phase FOLLOWING = new Following();

        record Following() implements Phase {}

        record Claiming(LogRecord.Claim claim, Resend resend) implements Phase {}

        /** Lasts until the database is closed, which may be after the term has ended. */
        record Leading(Term term) implements Phase {}
    }

    private record Attachment(Storage store, Replay replay) {}

    private final String address;
    private final LogClient log;
    private final Clock clock;
    private final Randomness randomness;
    private @Nullable Attachment attachment;
    private Phase phase = Phase.FOLLOWING;
    private boolean isCandidate;
    private long logEnd;
    private long contactAtMs;
    /** When the log last responded as this replica expected, or when the replica began to wait. */
    private long heardAtMs;

    private boolean isCutOff;
    /** The id of this replica's latest CLAIM, until it has sent the CLAIM that resigns it; else 0. */
    private long unresigned;
    /** The id of the CLAIM under which this replica has last led; 0 once it has resigned. */
    private long lastLed;

    /** @param address where other servers reach this one */
    public Replication(String address, LogClient log, Clock clock, Randomness randomness) {
        this.address = address;
        this.log = log;
        this.clock = clock;
        this.randomness = randomness;
        this.heardAtMs = clock.monotonicMs();
    }

    /**
     * Begins to follow a log that holds the offsets from {@code start} to just before {@code end}. There must be no
     * {@link #term}.
     *
     * @param store its position must not lie before {@code start}: such a store has to be replaced by a checkpoint
     *     first
     * @return the offset to read first
     * @throws DivergenceException if the store is ahead of the log
     */
    public long attach(Storage store, long start, long end) {
        LogPosition position;
        try (Snapshot snapshot = store.snapshot()) {
            position = LogPosition.of(snapshot);
        }
        if (phase instanceof Phase.Leading || position.offset() < start) {
            throw new AssertionError("cannot attach " + position + " to a log from " + start + " in " + phase);
        }
        if (position.offset() > end) {
            throw new DivergenceException("this replica has applied " + position.offset()
                    + " records, but the log ends at offset " + end + ", so the log has lost records");
        }
        attachment = new Attachment(store, new Replay(position));
        phase = Phase.FOLLOWING;
        logEnd = end;
        contactAtMs = clock.monotonicMs();
        heardAtMs = contactAtMs;
        return Math.max(start, position.offset() - 1);
    }

    /** Stops following, and ends the term. */
    public void detach(String reason) {
        if (phase instanceof Phase.Leading(Term term)) {
            end(term, reason);
        } else {
            phase = Phase.FOLLOWING;
        }
        attachment = null;
    }

    /** Returns the position up to which the log has been read, or null unless attached. */
    public @Nullable LogPosition position() {
        return attachment == null ? null : attachment.replay().position();
    }

    /** Returns how many records the log is known to hold beyond those that were read. */
    public long lag() {
        LogPosition position = position();
        return position == null ? 0 : Math.max(0, logEnd - position.offset());
    }

    /** Records that the log holds at least the offsets before this one. */
    public void logReaches(long end) {
        logEnd = Math.max(logEnd, end);
        contactAtMs = clock.monotonicMs();
        if (lag() == 0 && !isClaiming()) {
            heardAtMs = contactAtMs;
            isCutOff = false;
        }
    }

    /**
     * Whether to ask the log for its end, and to report the result to {@link #logReaches} or {@link #logIsUnreachable}.
     */
    public boolean isIdle() {
        return LOG_IDLE_MS.isReachedBy(clock.monotonicMs() - contactAtMs);
    }

    /**
     * Reports that the log does not respond. A leader then sends a barrier, and so ends its term in time. Otherwise an
     * idle leader would keep its devices from their new leader.
     */
    public void logIsUnreachable() {
        contactAtMs = clock.monotonicMs();
        Term term = liveTerm();
        if (term != null) {
            term.proposals().request(term.mark());
        }
    }

    /**
     * @param bytes null for a record that no server of the cluster has written
     * @throws IbidException {@code store/format} for a record of a newer version
     * @throws DivergenceException if the log has lost records
     */
    public void read(long offset, byte @Nullable [] bytes) {
        Replay replay = replay();
        heardAtMs = clock.monotonicMs();
        isCutOff = false;
        try {
            LogRecord record = bytes == null ? null : LogRecord.decode(bytes);
            boolean isIgnored =
                    record instanceof LogRecord.Claim && liveTerm() != null && Ablation.IGNORE_DEPOSING_CLAIM.isOn();
            replay.read(offset, isIgnored ? null : record);
        } catch (MalformedException e) {
            throw new IbidException(
                    ErrorCode.STORE_FORMAT,
                    "cannot read the record at offset " + offset + " (" + e.getMessage()
                            + "); a newer version of Ibid has written it, so upgrade this server",
                    e);
        }
        Term term = liveTerm();
        LogPosition position = replay.position();
        if (term != null && term.claim() == position.claim()) {
            term.proposals().accepted(position.sequence());
        } else if (term != null) {
            end(term, "another server has taken over in term " + position.term());
        }
        // This also holds if the term has timed out first, as after a long pause: claiming again would depose the
        // successor.
        if (lastLed != 0 && position.claim() != lastLed && position.claim() != unresigned) {
            resign();
        }
    }

    /**
     * Returns the batch that brings the store up to the read position; it may be empty. No record may be read until
     * {@link #applied}.
     */
    public Batch takeWrites() {
        return replay().take();
    }

    /** Reports that the store has received the batch of {@link #takeWrites}. */
    public void applied() {
        Attachment attached = attachment;
        if (attached == null) {
            return;
        }
        LogPosition position = attached.replay().position();
        Term term = liveTerm();
        if (term != null) {
            term.applied();
        } else if (phase instanceof Phase.Claiming(LogRecord.Claim claim, Resend resend)) {
            if (position.claim() == claim.id()) {
                lastLed = claim.id();
                Proposals proposals = new Proposals(claim.id(), log, clock, this::onEntryTorn);
                phase = new Phase.Leading(new Term(position, attached.store(), proposals));
            } else if (position.claim() != claim.replaces()) {
                phase = Phase.FOLLOWING;
            }
        }
    }

    /** Sends the records that are due, ends a term that the log no longer confirms, and reconnects to a silent log. */
    public void tick() {
        long silenceMs = clock.monotonicMs() - heardAtMs;
        if (liveTerm() == null && LOG_TIMEOUT_MS.isReachedBy(silenceMs)) {
            reconnect("its log has not " + (isClaiming() ? "shown its CLAIM" : "responded") + " for " + silenceMs
                    + " ms");
        }
        LogPosition position = position();
        if (position == null) {
            return;
        }
        switch (phase) {
            case Phase.Following() -> {
                if (isCandidate && !LOG_CLAIM_LAG_RECORDS.isExceededBy(lag())) {
                    claim(new LogRecord.Claim(newClaimId(), position.claim(), address));
                } else if (!isCandidate && unresigned != 0 && position.claim() == unresigned) {
                    log.append(new LogRecord.Claim(newClaimId(), unresigned, "").encode());
                    unresigned = 0;
                }
            }
            case Phase.Claiming(LogRecord.Claim claim, Resend resend) -> {
                if (resend.tryBegin(log, position.offset(), clock.monotonicMs())) {
                    log.append(claim.encode());
                }
            }
            case Phase.Leading(Term term) -> {
                if (term.endReason() == null) {
                    tick(term, position);
                }
            }
        }
    }

    private void tick(Term term, LogPosition position) {
        long silenceMs = term.proposals().silenceMs();
        if (LOG_TIMEOUT_MS.isReachedBy(silenceMs)) {
            String reason = "its log has confirmed nothing for " + silenceMs + " ms";
            term.end(reason);
            reconnect(reason);
        } else {
            term.proposals().tick(position.offset());
        }
    }

    @RetriedOnFullHeap
    private void onEntryTorn() {
        if (phase instanceof Phase.Leading(Term term)) {
            end(term, "the heap of its leader was full");
        }
    }

    /** Ends the term and drops its unsent records, so that the next CLAIM does not wait behind them. */
    private void end(Term term, String reason) {
        if (term.endReason() == null) {
            term.end(reason);
            log.discardUnsent();
        }
    }

    private void reconnect(String reason) {
        heardAtMs = clock.monotonicMs();
        isCutOff = true;
        log.reconnect(reason);
        if (phase instanceof Phase.Claiming(LogRecord.Claim claim, Resend resend)) {
            claim(claim);
        }
    }

    private void claim(LogRecord.Claim claim) {
        heardAtMs = clock.monotonicMs();
        phase = new Phase.Claiming(claim, new Resend(heardAtMs));
        unresigned = claim.id();
        log.append(claim.encode());
    }

    private long newClaimId() {
        return 1 + randomness.below(Long.MAX_VALUE);
    }

    /** Claims once caught up, and again whenever a term ends, unless another server has ended it. */
    public void lead() {
        isCandidate = true;
    }

    /** Stops claiming. A term continues until {@link #stepDown}, so that running statements can finish. */
    public void resign() {
        isCandidate = false;
        lastLed = 0;
        if (phase instanceof Phase.Claiming) {
            phase = Phase.FOLLOWING;
        }
    }

    public boolean isCandidate() {
        return isCandidate;
    }

    /** Whether the replica has reconnected to a silent log, and has received nothing since. */
    public boolean isCutOff() {
        return isCutOff;
    }

    /** Whether a CLAIM is in flight. */
    public boolean isClaiming() {
        return phase instanceof Phase.Claiming;
    }

    /** Returns the term whose database is open or is to be opened; it may have ended. */
    public @Nullable Term term() {
        return phase instanceof Phase.Leading(Term term) ? term : null;
    }

    /** Returns the {@link #term}, unless it has ended. */
    public @Nullable Term liveTerm() {
        Term term = term();
        return term != null && term.endReason() == null ? term : null;
    }

    /** Ends the term, after its database has been closed. */
    public void stepDown() {
        if (phase instanceof Phase.Leading(Term term)) {
            end(term, "this server has resigned");
            term.close();
            phase = Phase.FOLLOWING;
        }
    }

    /**
     * Returns the address in the latest CLAIM. Returns null if it has none, or if it names this replica although this
     * replica does not hold that term.
     */
    public @Nullable String leader() {
        LogPosition position = position();
        if (position == null || position.leader().isEmpty()) {
            return null;
        }
        return position.leader().equals(address) && liveTerm() == null ? null : position.leader();
    }

    private Replay replay() {
        if (attachment == null) {
            throw new AssertionError("the replica is not attached to a store");
        }
        return attachment.replay();
    }
}
