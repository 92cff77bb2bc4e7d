package io.ibid.server.feed;

import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps some collections equal to the tables of PostgreSQL, in both directions, on threads of its own. Any thread may
 * read the progress; {@link Connectors} makes the other calls one at a time.
 */
public interface Connector {
    /** The collection that lists the changes which were undone. */
    String REJECTIONS = "connector_rejections";

    /** The collection in which an app asks for a retry, with a document that has the id of the rejection. */
    String RETRIES = "connector_retries";

    enum State {
        /** The first copy or a resync is running, or a table is being read again while the others stream. */
        COPYING,
        STREAMING,
        /** The connector retries by itself. */
        FAILING,
        /** The connector waits for a resync. */
        HALTED,
        /** Some tables cannot be followed, and resume by themselves once that is possible. The others stream. */
        PAUSED
    }

    /** The side whose values win in a resync. */
    enum Keep {
        POSTGRES,
        IBID;

        /** Returns the side that a request names in its field {@code keep}, or null if it has none. */
        public static @Nullable Keep of(Fields request) {
            if (!request.has("keep")) {
                return null;
            }
            return switch (request.text("keep")) {
                case "postgres" -> POSTGRES;
                case "ibid" -> IBID;
                default -> throw Fields.invalid("\"keep\" must be postgres or ibid");
            };
        }
    }

    record Problem(String error, String remedy, Instant since) {}

    /**
     * What a connector has done. Rows and events are counted since it was opened, and rejections since its creation.
     *
     * @param retainedWalBytes the log that PostgreSQL keeps for the connector, or -1 if that is unknown
     * @param pullLagSeconds how long after its commit the newest transaction of PostgreSQL was stored here
     * @param missingTables the tables that no longer exist. They leave the state as it is, since a migration may drop one
     * @param keyWarnings one for each table into which a device has inserted a key inside the range of its sequence
     */
    record Progress(
            State state,
            @Nullable Problem problem,
            long retainedWalBytes,
            double pullLagSeconds,
            long copiedRows,
            long pulledRows,
            long pushedEvents,
            long rejections,
            List<String> missingTables,
            List<String> keyWarnings) {}

    /** Stores that the first copy is due. Called once, after the feed's creation. */
    void requestFirstCopy() throws InterruptedException;

    /**
     * Checks that a resync which keeps this side would count no write twice.
     *
     * @throws io.ibid.core.error.IbidException {@code validation/invalid} with the cause
     */
    void checkResync(Keep keep);

    /** Returns the request that repeats the updates of the tables which a restore of this server has lost, or null. */
    Value.@Nullable Struct findLostUpdate();

    /** Stores that a resync is due. The connector must be stopped. */
    void requestResync(Keep keep) throws InterruptedException;

    /**
     * Drops the replication slot. The connector must be stopped.
     *
     * @param requireAllowedHost throws if PostgreSQL must not be contacted
     * @throws io.ibid.core.error.IbidException {@code validation/invalid} with the cause
     */
    void releaseSlot(Runnable requireAllowedHost);

    /** Lists the changes that are pending or wait as rejected, before a deletion. The connector must be stopped. */
    void rejectUnconfirmed() throws InterruptedException;

    void start();

    /** Stops within seconds. The connector may be started again. */
    void stop();

    Progress progress();

    UnappliedWrites unapplied();

    ConnectorUndo beginUndo();
}
