package io.ibid.core.sync.send;

import io.ibid.core.crdt.Delta;
import io.ibid.core.env.Logs;
import io.ibid.core.error.Ablation;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.EntryBounds;
import io.ibid.core.sync.wire.SetAsideReason;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Which documents a partner may have, and the count of those kept away. Loop only. */
final class OutwardGate {
    private static final Logger log = Logs.of(OutwardGate.class);

    private final SyncHost host;
    private final RemotePeer partner;
    private final SenderStatistics tally;
    private final OutgoingSetAside setAside;
    private final boolean ignoresScopes;
    private final Runnable onNoted;
    private int notesUnwritten;

    /** @param onNoted what waited because of {@link #isNoting} may go on */
    OutwardGate(
            SyncHost host, RemotePeer partner, SenderStatistics tally, OutgoingSetAside setAside, Runnable onNoted) {
        this.host = host;
        this.partner = partner;
        this.tally = tally;
        this.setAside = setAside;
        this.onNoted = onNoted;
        this.ignoresScopes = host.ablation().has(Ablation.Switch.NOSCOPE);
    }

    /** Whether the document may be sent; counted where it may not. */
    boolean admits(DocumentKey key) {
        if (ignoresScopes) {
            return true;
        }
        if (!host.access().isInScope(partner, key.collection())) {
            if (tally.withheldByScope(key.collection())) {
                log.warn(
                        "documents of {} are kept from {}, who subscribes to them: their sync scope is {}",
                        key.collection(),
                        partner.peerKey(),
                        host.access().scopes().of(key.collection()).text());
            }
            return false;
        }
        if (!host.access().mayRead(partner, key) && !host.ablation().has(Ablation.Switch.NOPERM)) {
            tally.withheldByPermission(key.collection());
            return false;
        }
        return true;
    }

    /** Why the remote peer could not read this entry; null if it can. */
    @Nullable
    SetAsideReason violation(DocumentKey key, Delta delta, int recordBytes) {
        return EntryBounds.violation(key, delta, recordBytes, partner.takesLargeVectors());
    }

    /** The remote peer could not read the record's entry. The document is set aside, and nothing else waits for it. */
    void unsendable(Record record, SetAsideReason reason) {
        setAside.unsendable(record, reason);
        notesUnwritten++;
        host.writer().submit(head -> Change.NOTHING, afterTheNote -> {
            notesUnwritten--;
            onNoted.run();
        });
    }

    /** Whether a crash would make us forget that a document was left out: so long the partner must not be led past it. */
    boolean isNoting() {
        return notesUnwritten > 0;
    }

    /** Whether the partner may as much as be asked about the document. */
    boolean wouldAdmit(DocumentKey key) {
        return host.access().isInScope(partner, key.collection())
                && host.access().mayRead(partner, key);
    }
}
