package io.ibid.postgres.push;

import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.session.ConnectorSession;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Applies changes as a push would, in an open transaction that the caller rolls back. It records nothing. */
public record TrialPush(ConnectorSession session, Connection sql) {
    /** Returns the changes that PostgreSQL refuses. */
    public Map<PendingChange, Refusal> apply(List<PendingChange> changes) throws SQLException, InterruptedException {
        PushBatch.Context context =
                new PushBatch.Context(session.tables(), new MergeLosses(session), List.of(), List.of(), Set.of());
        return new PushBatch(sql, changes, context).apply(null);
    }
}
