package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server's diagnosis says when a return must scan, and how to avoid that. */
@Tag("slow")
class ReturnDiagnosisTest {

    @Test
    void a_subscription_needs_an_indexed_field_of_the_id(@TempDir Path folder) throws Exception {
        try (OpenDatabase server = OpenDatabase.open(DatabaseOptions.server(folder, "shops"));
                OpenDatabase till = OpenDatabase.open(DatabaseOptions.peer(null, "shops"))) {
            Value orders = new Value.Array(IntStream.range(0, 10_000)
                    .mapToObj(shop -> Json.parse("{\"_id\": {\"shop\": " + shop + "}}"))
                    .toList());
            server.execute(
                            "INSERT INTO orders DOCUMENTS (:orders)",
                            Value.Struct.EMPTY.with("orders", orders),
                            ExecuteOptions.FLEXIBLE)
                    .close();
            server.sync().start(List.of("127.0.0.1:0"), List.of());
            till.subscribe("SELECT * FROM orders WHERE _id.shop = 1", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            till.sync().start(List.of(), server.sync().listening());

            String statement = "CREATE INDEX orders_by_id_shop ON orders (_id.shop)";
            Wait.until(() -> remedy(server, "missing_index").equals("Run " + statement));
            server.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                    .close();
            Wait.until(() -> remedy(server, "missing_index").isEmpty());
            assertThat(remedy(server, "return_scans")).isEmpty();

            till.subscribe("SELECT * FROM orders WHERE shop = 1", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            Wait.until(() -> !remedy(server, "return_scans").isEmpty());
            till.sync().stop();
            Wait.until(() -> server.statistics().sync().sessions() == 0);
            assertThat(remedy(server, "return_scans")).contains("_id.shop");
        }
    }

    private static String remedy(OpenDatabase server, String cause) {
        String query = "SELECT remedy FROM system:sync_diagnosis WHERE cause = '" + cause + "'";
        try (Execution execution = server.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            var row = execution.next();
            return row != null && row.value().get("remedy") instanceof Value.Text(String text) ? text : "";
        }
    }
}
