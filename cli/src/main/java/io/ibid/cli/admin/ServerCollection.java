package io.ibid.cli.admin;

import io.ibid.cli.client.StatementClient;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Optional;

/** The system collections that a peer lacks. */
enum ServerCollection {
    UPSTREAM("system:upstream"),
    /** A server of 0.6.0 lacks it too. */
    UNDELIVERED_BY_DEVICE("system:undelivered_by_device");

    private final String id;

    ServerCollection(String id) {
        this.id = id;
    }

    /** Returns all rows, or nothing if the database lacks the collection. */
    Optional<List<Value.Struct>> read(StatementClient client) {
        return client.rows("SELECT _id FROM system:all_collections WHERE _id = '" + id + "'")
                        .isEmpty()
                ? Optional.empty()
                : Optional.of(client.rows("SELECT * FROM " + id));
    }
}
