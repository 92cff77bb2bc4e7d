package io.ibid.core.sync.send;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Known;
import io.ibid.core.error.Ablation;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.LaneWriter;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.SetAsideReason;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One stream of entries to a partner, in CHUNKs, as far as the partner's credit goes. What the partner may not have does not get into it.
 * Loop only.
 */
final class SendStream implements ChangeCursor.Sink {
    private final int number;
    private final SessionContext session;
    private final FrameWriter out;
    private final OutwardGate gate;
    private final RepairQueue echoes;
    private final OutgoingSetAside setAside;
    private final SenderStatistics tally;
    private final SendCredit credit;
    private final Supplier<SortedMap<String, Long>> newTags;
    private final Ablation ablation;
    private final int pieceBytes;
    /** None on the live lane. */
    private final @Nullable Checkpoints milestones;

    private boolean isLazy;
    /** Sent since the last CUT. */
    private long documents;

    private long bytes;

    /** @param newTags what the partner does not know of the filter yet; asked for once with each piece */
    SendStream(
            SendCredit credit,
            SessionContext session,
            FrameWriter out,
            OutwardGate gate,
            RepairQueue echoes,
            OutgoingSetAside setAside,
            SenderStatistics tally,
            Supplier<SortedMap<String, Long>> newTags,
            Ablation ablation) {
        this.number = credit.lane();
        this.milestones = number == 0 ? null : new Checkpoints();
        this.session = session;
        this.out = out;
        this.gate = gate;
        this.echoes = echoes;
        this.setAside = setAside;
        this.tally = tally;
        this.credit = credit;
        this.newTags = newTags;
        this.ablation = ablation;
        this.pieceBytes = session.chunkBytesMax();
    }

    int number() {
        return number;
    }

    /** CHUNKs sent so far. */
    long sequence() {
        return credit.pieces();
    }

    void on(Message.Mode mode) {
        isLazy = mode.isLazy();
    }

    /** Whether the partner gets the changes from somebody else, and needs only be told which there are. */
    boolean isLazy() {
        return isLazy;
    }

    boolean maySend() {
        return creditLeft() > 0 && !gate.isNoting();
    }

    private long creditLeft() {
        return ablation.has(Ablation.Switch.NOCREDIT) ? Long.MAX_VALUE : credit.left();
    }

    boolean isEmpty() {
        return out.pending(number) == 0;
    }

    @Override
    public boolean isFull() {
        return out.pending(number) >= pieceBytes;
    }

    @Override
    public void append(DocumentKey key, Record record, Known known, boolean isAwaited) {
        // On another lane it would not be there with the next ACK.
        boolean isEcho = number == 0 && echoes.dealtWith(key);
        if (!gate.admits(key) && !(isEcho && ablation.has(Ablation.Switch.ECHOLEAK))) {
            setAside.passedOver(key);
            return;
        }
        write(record, known, isLazy && !isAwaited);
    }

    /** Writes the entry of a document that the remote peer may have. Returns false if it is beyond the limits of the wire. */
    boolean write(Record record, Known known, boolean isDigest) {
        DocumentKey key = record.key();
        Delta delta = isDigest ? Delta.digest(record.vv()) : record.document().extract(known);
        SetAsideReason violation = gate.violation(key, delta, isDigest ? 0 : record.sizeBytes());
        if (violation != null) {
            gate.unsendable(record, violation);
            return false;
        }
        LaneWriter stream = out.lane(number);
        int length = isDigest ? stream.appendDigest(key, delta.vv()) : stream.append(key, delta);
        if (milestones != null) {
            milestones.appended(length);
        }
        documents++;
        tally.sentDocument();
        setAside.sent(key, number);
        return true;
    }

    @Override
    public void missing(DocumentKey key) {
        if (gate.wouldAdmit(key)) {
            setAside.missing(key);
        } else {
            setAside.passedOver(key);
        }
        if (number == 0) {
            echoes.dealtWith(key);
        }
    }

    /** Whether the partner must answer before more can come, even if nothing was sent. */
    boolean needsAnswer() {
        return number == 0 && echoes.needsAnswer();
    }

    @Override
    public void passed(long commit, DocumentKey document) {
        if (milestones != null) {
            milestones.passed(commit, document);
        }
    }

    /** The cursor goes back: what it had passed does not count. */
    void forgetMarks() {
        if (milestones != null) {
            milestones.forget();
        }
    }

    /** Sends the next piece, which needs credit. */
    void send(Published snapshot) {
        int length = (int) Math.min(Math.min(out.pending(number), pieceBytes), creditLeft());
        boolean isLast = length == out.pending(number);
        credit.sent(length);
        bytes += length;
        tally.sentBytes(length);
        Message.Milestone reached = null;
        if (milestones != null) {
            milestones.sent(length);
            // Behind the last piece comes a CUT, which says more.
            reached = isLast ? null : milestones.reached(snapshot);
        }
        session.send(
                new Message.Chunk(number, sequence(), snapshot.commitId(), newTags.get(), length, List.of(), reached));
    }

    /** Sends all that is left; false when that has to wait, mostly for credit. */
    boolean flush(Published snapshot) {
        while (!isEmpty() && maySend()) {
            send(snapshot);
        }
        return isEmpty() && !gate.isNoting();
    }

    /** What was sent so far is closed by a CUT. */
    void cut() {
        tally.closed(documents, bytes);
        setAside.cut(number);
        documents = 0;
        bytes = 0;
        if (number == 0) {
            echoes.cut();
        }
    }
}
