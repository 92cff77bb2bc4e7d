package io.ibid.server.feed;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.http.Fields;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Creates {@link Connector}s. The module {@code ibid-postgres} provides the only type. Thread-safe. */
public interface ConnectorType extends DestinationType {
    String POSTGRES = "postgres";

    /** Returns the type, or null if this program lacks its module. */
    static @Nullable ConnectorType load() {
        return ServiceLoader.load(ConnectorType.class, ConnectorType.class.getClassLoader())
                .findFirst()
                .orElse(null);
    }

    /** As {@link #configure}, for a change. The result records which tables must be read. */
    Value.Struct reconfigure(Value.Struct stored, Value.Struct changes, OpenDatabase database);

    List<String> collections(Fields configuration);

    /**
     * Contacts the other database, and checks that the tables which are new or have new options can work.
     *
     * @param before null for a new connector
     * @param keep null unless the user has chosen the side that wins if both have data
     * @return adds to a configuration the columns that the check has seen in the new tables. Later ones do not sync unasked
     * @throws io.ibid.core.error.IbidException {@code validation/invalid}, with the cause and its remedy
     */
    UnaryOperator<Value.Struct> check(
            @Nullable Fields before, Fields configuration, Connector.@Nullable Keep keep, OpenDatabase database);

    /** Contacts the other database, and returns what may go wrong although the check has passed. */
    List<String> warnings(Fields configuration);

    /**
     * Returns the connector of a feed, which has not started yet.
     *
     * @param requireAllowed throws an {@link io.ibid.core.error.IbidException} while the connector must not connect
     */
    Connector open(OpenDatabase database, int feed, Runnable requireAllowed);
}
