package io.ibid.cli.client;

import io.ibid.core.value.Value;
import io.ibid.transfer.client.Answer;
import io.ibid.transfer.client.DatabaseClient;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs DQL statements somewhere: in a folder that this process opens, or on a server or peer that is reached by URL.
 */
public interface StatementClient extends DatabaseClient, AutoCloseable {

    /**
     * Shows the result of a query now and whenever it may have changed, until the watch is closed.
     *
     * @throws io.ibid.core.error.IbidException when the statement cannot be watched
     */
    Watch watch(String statement, Value.Struct arguments, WatchListener listener);

    /** All rows of a query with a small result. */
    default List<Value.Struct> rows(String query) {
        List<Value.Struct> rows = new ArrayList<>();
        try (Answer answer = execute(query, Value.Struct.EMPTY)) {
            for (Value.Struct row = answer.next(); row != null; row = answer.next()) {
                rows.add(row);
            }
        }
        return rows;
    }

    /** A server of an older version may lack it. The name is without {@code system:}. */
    default boolean hasSystemCollection(String name) {
        return !rows("SELECT _id FROM system:all_collections WHERE _id = 'system:" + name + "'")
                .isEmpty();
    }

    /** A watch that runs. */
    interface Watch extends AutoCloseable {
        /** The listener is called no more after this, but a call may still be running. */
        @Override
        void close();
    }

    /** Hears of results, on threads of the client, one call at a time. */
    interface WatchListener {

        /** A new result. It is closed when this returns. */
        void changed(Answer answer);

        /** The query could not be run this time. */
        void failed(RuntimeException failure);
    }

    /** Where the database is, as a person would say it: a folder or a URL. */
    String place();

    /**
     * The shortest time between two results of a watch that looks again and again, in milliseconds; 0 when it is told.
     */
    long watchIntervalMs();

    @Override
    void close();
}
