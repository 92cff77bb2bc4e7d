package io.ibid.core.sync;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.receive.Receiver;
import io.ibid.core.sync.send.BacklogEstimate;
import io.ibid.core.sync.send.Sender;
import io.ibid.core.sync.send.SenderStatistics;
import io.ibid.core.sync.session.Session;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One row of {@code system:sync_peers}, as it was at one moment. What the partner has still to get is counted when the row is read, so
 * that a partner far behind costs nothing while nobody looks. Immutable; any thread.
 *
 * @param places where the partner stands on each lane, or stood when its last session ended; none when what it wants is not known
 * @param session what the running session has counted; null when there is none
 */
record PeerStatus(
        PeerKey key,
        StoreId storeId,
        boolean isServer,
        String status,
        long acknowledged,
        long sentBytes,
        long receivedBytes,
        String lastError,
        List<BacklogEstimate.Place> places,
        @Nullable Counted session) {

    /**
     * What a running session has counted.
     *
     * @param unacknowledged what was sent and is not acknowledged
     * @param causalGaps documents that came from it after something that depends on them
     * @param refused how many of its changes were not taken, by reason
     */
    record Counted(
            String transport,
            String address,
            BacklogEstimate unacknowledged,
            long causalGaps,
            Value.Struct refused,
            long byScope,
            long byPermission,
            long bySubscription) {

        private static final Value.Struct NOTHING_REFUSED = refused(new Refusals());

        static Counted of(Session session, SenderStatistics tally) {
            Receiver receive = session.receive();
            return new Counted(
                    session.link().transport(),
                    session.link().remoteAddress(),
                    new BacklogEstimate(tally.unacknowledgedDocuments(), tally.unacknowledgedBytes()),
                    receive == null ? 0 : receive.causalGaps(),
                    receive == null || receive.refusals().isEmpty() ? NOTHING_REFUSED : refused(receive.refusals()),
                    tally.withheldByScope(),
                    tally.withheldByPermission(),
                    tally.passedOver);
        }

        private static Value.Struct refused(Refusals refusals) {
            Value.Struct.Builder counts = Value.Struct.builder();
            for (Refusals.Reason reason : Refusals.Reason.values()) {
                counts.put(reason.name().toLowerCase(Locale.ROOT), Value.of(refusals.count(reason)));
            }
            return counts.build();
        }
    }

    static PeerStatus of(PeerRegistry.Known known, @Nullable Session session, String status) {
        Sender supply = session == null ? null : session.supply();
        long sentBytes = known.sentBytes;
        long receivedBytes = known.receivedBytes;
        List<BacklogEstimate.Place> places = lastPlaces(known);
        Counted counted = null;
        if (session != null && supply != null) {
            sentBytes += session.link().sentBytes();
            receivedBytes += session.link().receivedBytes();
            places = supply.places();
            counted = Counted.of(session, supply.tally());
        }
        return new PeerStatus(
                known.key,
                known.storeId,
                known.isServer,
                status,
                known.synced(),
                sentBytes,
                receivedBytes,
                known.shownError(),
                places,
                counted);
    }

    /** What was sent and not acknowledged comes again. A server takes everything, also one that was met before this process. */
    private static List<BacklogEstimate.Place> lastPlaces(PeerRegistry.Known known) {
        if (known.lastPlaces.isEmpty() && known.isServer) {
            return List.of(new BacklogEstimate.Place(null, known.acknowledged, null));
        }
        return known.lastPlaces.stream()
                .map(place -> new BacklogEstimate.Place(
                        place.collections(), Math.min(place.commit(), known.acknowledged), null))
                .toList();
    }

    Value.Struct row(Published now) {
        Value.Struct.Builder row = Value.Struct.builder()
                .put("_id", Value.of(key.toString()))
                .put("store_id", Value.of(storeId.toString()))
                .put("role", Value.of(isServer ? "server" : "peer"))
                .put("status", Value.of(status))
                .put("last_commit_acked", Value.of(acknowledged))
                .put("lag", lag(now))
                .put("sent", Value.of(sentBytes))
                .put("received", Value.of(receivedBytes))
                .put("last_error", lastError.isEmpty() ? Value.NULL : Value.of(lastError));
        if (session != null) {
            row.put("transport", Value.of(session.transport()))
                    .put("address", Value.of(session.address()))
                    .put("causal_gaps", Value.of(session.causalGaps()))
                    .put("refused", session.refused())
                    .put(
                            "withheld",
                            Value.Struct.builder()
                                    .put("scope", Value.of(session.byScope()))
                                    .put("permission", Value.of(session.byPermission()))
                                    .put("subscription", Value.of(session.bySubscription()))
                                    .build());
        }
        return row.build();
    }

    private Value.Struct lag(Published now) {
        Value.Struct.Builder lag =
                Value.Struct.builder().put("commits", Value.of(Math.max(0, now.commitId() - acknowledged)));
        BacklogEstimate unacknowledged = session == null ? BacklogEstimate.NOTHING : session.unacknowledged();
        if (session != null || !places.isEmpty()) {
            long documents = unacknowledged.documents();
            long bytes = unacknowledged.bytes();
            for (BacklogEstimate.Place place : places) {
                BacklogEstimate beyond = BacklogEstimate.beyond(now, place, storeId, SyncThreshold.LAG_DOCUMENTS);
                documents += beyond.documents();
                bytes += beyond.bytes();
            }
            lag.put("documents", Value.of(documents)).put("bytes", Value.of(bytes));
        }
        return lag.build();
    }
}
