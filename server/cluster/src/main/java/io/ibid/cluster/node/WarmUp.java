package io.ibid.cluster.node;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs statements on an in-memory database. A follower runs no statements, so it would otherwise load their classes in
 * the middle of a failover.
 */
final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final List<String> STATEMENTS = List.of(
            "INSERT INTO things DOCUMENTS ({'_id': 1, 'n': 1}) ON ID CONFLICT DO UPDATE",
            "UPDATE things SET n = n + 1 WHERE _id = 1",
            "SELECT * FROM things WHERE n > 0");

    private WarmUp() {}

    static void run() {
        try (OpenDatabase database =
                OpenDatabase.open(DatabaseOptions.peer(null, "warm-up").under(Map.of()))) {
            for (String statement : STATEMENTS) {
                database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                        .close();
            }
        } catch (IbidException e) {
            LOG.info("Cannot warm up, so the first failover to this server will take longer: {}", e.getMessage());
        }
    }
}
