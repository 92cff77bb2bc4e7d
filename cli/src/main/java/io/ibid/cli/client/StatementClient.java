package io.ibid.cli.client;

import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.client.DatabaseClient;
import io.ibid.transfer.client.StatementResult;
import java.util.ArrayList;
import java.util.List;

/** Runs DQL statements, either in a folder that this process opens, or on a server or peer that is reached by URL. */
public interface StatementClient extends DatabaseClient, AutoCloseable {

    /**
     * Delivers the result of a query now and whenever it may have changed, until the watch is closed.
     *
     * @throws io.ibid.core.error.IbidException if the statement cannot be watched
     */
    Watch watch(String statement, Value.Struct arguments, WatchListener listener);

    /** Returns all rows of a query with a small result. */
    default List<Value.Struct> rows(String query) {
        List<Value.Struct> rows = new ArrayList<>();
        try (StatementResult result = execute(query, Value.Struct.EMPTY)) {
            for (Value.Struct row = result.next(); row != null; row = result.next()) {
                rows.add(row);
            }
        }
        return rows;
    }

    /** Returns the schema under which the statements run, as far as this client may read its collections. */
    DeclaredSchema schema(Cancellation cancellation);

    /** A running watch. */
    interface Watch extends AutoCloseable {
        /** Stops the watch. No new call of the listener begins afterwards, but a call may still be running. */
        @Override
        void close();
    }

    /** Receives the results, on threads of the client, one call at a time. */
    interface WatchListener {

        /** Receives a new result, which is closed when this method returns. */
        void changed(StatementResult result);

        /** Reports that the query has failed this time. */
        void failed(RuntimeException failure);
    }

    /** Returns the database's location for messages: a folder or a URL. */
    String place();

    /** Returns the interval at which a watch polls, in milliseconds, or 0 if the watch is notified of changes. */
    long watchIntervalMs();

    @Override
    void close();
}
