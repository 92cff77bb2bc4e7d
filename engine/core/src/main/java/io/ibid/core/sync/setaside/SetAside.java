package io.ibid.core.sync.setaside;

import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.wire.SetAsideCodec;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * The documents that do not sync between this store and one remote peer. They are stored in one row with the remote
 * peer's acknowledgement, so the two always agree. Immutable. See docs/internals/sync.md, "Documents that are set
 * aside".
 *
 * @param outgoing documents of ours that the remote peer has refused or that cannot be sent
 * @param incoming documents of the remote peer that we have refused or that it cannot send
 * @param receivedReport the number of the remote peer's last REFUSED that {@code outgoing} takes into account
 * @param clockMs the latest time that the remote peer's wall clock has shown, which bounds the timestamps that it can
 *     have accepted; 0 if unknown
 * @param wasUnreported whether refusals went unreported in the last session, because one side ran release 0.1.0
 */
public record SetAside(
        SetAsideList outgoing, SetAsideList incoming, long receivedReport, long clockMs, boolean wasUnreported) {
    public static final SetAside NONE = new SetAside(SetAsideList.EMPTY, SetAsideList.EMPTY, 0, 0, false);

    private static final Logger log = Logs.of(SetAside.class);

    /**
     * Distinguishes this layout from that of the first release, which begins with the length of a collection's name.
     */
    private static final int LAYOUT = 0;

    public SetAside withOutgoing(SetAsideList list) {
        return new SetAside(list, incoming, receivedReport, clockMs, wasUnreported);
    }

    public SetAside withIncoming(SetAsideList list) {
        return new SetAside(outgoing, list, receivedReport, clockMs, wasUnreported);
    }

    public SetAside withReceivedReport(long report) {
        return new SetAside(outgoing, incoming, report, clockMs, wasUnreported);
    }

    public SetAside withReports() {
        return new SetAside(outgoing, incoming, receivedReport, clockMs, false);
    }

    public SetAside withClock(long shownMs) {
        return new SetAside(outgoing, incoming, receivedReport, Math.max(clockMs, shownMs), wasUnreported);
    }

    /**
     * Returns the state after a commit. An evicted document is no longer ours to send, unless it is retained. An
     * incoming document is cleared when it has come from the remote peer, and is due for a retry when it has come from
     * elsewhere.
     */
    public SetAside after(Commit commit, StoreId remoteStore) {
        List<DocumentKey> evicted = new ArrayList<>();
        List<DocumentKey> arrived = new ArrayList<>();
        SortedMap<DocumentKey, SetAsideList.Entry> due = new TreeMap<>();
        for (Touch touch : commit.isLarge() ? listedIn(commit) : commit.touched()) {
            SetAsideList.Entry listed = incoming.documents().get(touch.key());
            if (touch.evicted()) {
                if (outgoing.isGone(touch.key(), commit.after())) {
                    evicted.add(touch.key());
                }
            } else if (listed != null && remoteStore.equals(commit.origin())) {
                arrived.add(touch.key());
            } else if (listed != null && listed.reason().isMootOnceHeld()) {
                due.put(touch.key(), new SetAsideList.Entry(listed.reason(), 0));
            }
        }
        return new SetAside(
                outgoing.without(evicted), incoming.without(arrived).with(due), receivedReport, clockMs, wasUnreported);
    }

    /** Looks the listed documents up, which is less work than reading all that a large commit has touched. */
    private List<Touch> listedIn(Commit commit) {
        List<Touch> touched = new ArrayList<>();
        for (DocumentKey key :
                (commit.evicts() ? outgoing : incoming).documents().keySet()) {
            Record record = commit.after().record(key);
            if (record == null || record.commit() == commit.id()) {
                touched.add(new Touch(key, record == null));
            }
        }
        return touched;
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(16).u8(LAYOUT).varint(receivedReport);
        outgoing.write(out);
        incoming.write(out);
        return out.varint(clockMs).u8(wasUnreported ? 1 : 0).toByteArray();
    }

    /**
     * Reads a stored row. The row may be older than the store, so documents that were evicted since are dropped from
     * it.
     */
    public static SetAside load(Acknowledgement row, Published opened) {
        SetAside saved;
        try {
            saved = decode(row);
        } catch (MalformedException e) {
            log.warn(
                    "Cannot read the list of documents set aside for {}, so the next session compares all documents: {}",
                    PeerKey.of(row.peerKey()),
                    e.getMessage());
            return NONE.withOutgoing(SetAsideList.EMPTY.withUnlisted(0));
        }
        return saved.withOutgoing(saved.outgoing().withoutGone(opened));
    }

    /**
     * Reads what {@link #encode} or the first release wrote into the row.
     *
     * @throws MalformedException when neither did
     */
    public static SetAside decode(Acknowledgement row) {
        byte[] bytes = row.setAside();
        ByteReader in = new ByteReader(bytes);
        if (bytes.length == 0 || bytes[0] != LAYOUT) {
            SortedMap<DocumentKey, SetAsideList.Entry> oversized = new TreeMap<>();
            while (in.remaining() > 0) {
                DocumentKey key = SetAsideCodec.readKey(in);
                long mark = Math.min(row.commit(), in.varint() - 1);
                oversized.put(key, new SetAsideList.Entry(SetAsideReason.TOO_LARGE, mark));
            }
            return new SetAside(SetAsideList.EMPTY.with(oversized), SetAsideList.EMPTY, 0, row.lastMetMs(), true);
        }
        in.u8();
        long receivedReport = in.varint();
        SetAside decoded = new SetAside(
                SetAsideList.read(in), SetAsideList.read(in), receivedReport, in.varint(), in.varint(1) == 1);
        in.expectEnd();
        return decoded;
    }
}
