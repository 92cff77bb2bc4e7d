package io.ibid.postgres.model;

import java.sql.SQLException;
import java.util.List;

/** The random writes to some tables, with the rules that hold for those tables beyond the ones of {@link WriteOracle}. */
interface ModelWorkload {
    void writeOn(ModelDevice device);

    void writeInBackend() throws SQLException;

    /** Returns what must not be true at any time. */
    List<String> harm(ModelOutcome outcome);

    /** Returns the writes that are neither applied nor listed, once all devices have synced and nothing waits. */
    default List<String> losses(ModelOutcome outcome) {
        return List.of();
    }
}
