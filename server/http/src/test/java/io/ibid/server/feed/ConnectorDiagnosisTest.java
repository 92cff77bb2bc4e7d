package io.ibid.server.feed;

import static io.ibid.server.feed.Connector.State.COPYING;
import static io.ibid.server.feed.Connector.State.FAILING;
import static io.ibid.server.feed.Connector.State.HALTED;
import static io.ibid.server.feed.Connector.State.STREAMING;
import static io.ibid.server.feed.ConnectorDiagnosis.LAG_SECONDS_MAX;
import static io.ibid.server.feed.ConnectorDiagnosis.RETAINED_WAL_BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ConnectorDiagnosisTest {
    private static ConnectorStatus status(Connector.State state, double pushLag, double pullLag, long walBytes) {
        Connector.Problem problem = state == FAILING || state == HALTED
                ? new Connector.Problem("db.internal refuses", "Ask db.internal.", Instant.EPOCH)
                : null;
        Connector.Progress progress =
                new Connector.Progress(state, problem, walBytes, pullLag, 0, 0, 0, 0, List.of(), List.of());
        return new ConnectorStatus(
                "shop", Instant.EPOCH, Value.Struct.EMPTY, progress, UnappliedWrites.Waiting.NONE, 3, 300, pushLag);
    }

    private static List<String> causes(ConnectorStatus... connectors) {
        return ConnectorDiagnosis.of(List.of(connectors), true).stream()
                .map(row -> ((Value.Text) ((Value.Struct) row).get("cause")).value())
                .toList();
    }

    @Test
    void lag_and_retained_wal_are_findings_from_their_limits_on() {
        assertThat(causes(status(STREAMING, LAG_SECONDS_MAX - 0.1, LAG_SECONDS_MAX - 0.1, RETAINED_WAL_BYTES_MAX - 1)))
                .isEmpty();
        assertThat(causes(status(STREAMING, LAG_SECONDS_MAX, 0, -1))).containsExactly("connector_behind");
        assertThat(causes(status(STREAMING, 0, LAG_SECONDS_MAX, -1))).containsExactly("connector_behind");
        assertThat(causes(status(COPYING, LAG_SECONDS_MAX, 0, RETAINED_WAL_BYTES_MAX)))
                .containsExactly("wal_retained");
    }

    @Test
    void a_problem_explains_the_lag_but_not_the_wal_and_equal_causes_are_adjacent() {
        assertThat(causes(
                        status(FAILING, LAG_SECONDS_MAX, 0, RETAINED_WAL_BYTES_MAX),
                        status(HALTED, LAG_SECONDS_MAX, 0, RETAINED_WAL_BYTES_MAX)))
                .containsExactly("connector_halted", "connector_failing", "wal_retained", "wal_retained");
    }

    @Test
    void a_new_column_is_a_finding_if_it_needs_a_decision() {
        List<Value> reports = Stream.of("unlisted", "heldBack", "syncs")
                .map(state -> Json.parse(
                        "{\"state\":\"" + state + "\",\"message\":\"t.token\",\"remedy\":\"Allow t.token.\"}"))
                .toList();
        ConnectorStatus status = new ConnectorStatus(
                "shop",
                Instant.EPOCH,
                Value.Struct.EMPTY.with(ConnectorStatus.NEW_COLUMNS, new Value.Array(reports)),
                status(STREAMING, 0, 0, 0).progress(),
                UnappliedWrites.Waiting.NONE,
                0,
                0,
                0);

        assertThat(causes(status)).containsExactly("column_held_back", "secret_syncs");
        assertThat(Json.write(ConnectorDiagnosis.of(List.of(status), true).getFirst()))
                .contains("Allow t.token.");
        assertThat(Json.write(ConnectorDiagnosis.of(List.of(status), false).getFirst()))
                .doesNotContain("t.token");
    }

    @Test
    void a_missing_table_is_named() {
        Connector.Progress progress =
                new Connector.Progress(STREAMING, null, 0, 0, 0, 0, 0, 0, List.of("teams"), List.of());
        ConnectorStatus status = new ConnectorStatus(
                "shop", Instant.EPOCH, Value.Struct.EMPTY, progress, UnappliedWrites.Waiting.NONE, 0, 0, 0);

        assertThat(causes(status)).containsExactly("table_missing");
        assertThat(Json.write(ConnectorDiagnosis.of(List.of(status), true).getFirst()))
                .contains("teams");
    }

    @Test
    void a_copy_that_waits_for_a_transaction_names_it() {
        Connector.Problem obstacle = new Connector.Problem("the process 42", "End it.", Instant.EPOCH);
        Connector.Progress progress = new Connector.Progress(COPYING, obstacle, 0, 0, 0, 0, 0, 0, List.of(), List.of());
        ConnectorStatus waiting = new ConnectorStatus(
                "shop", Instant.EPOCH, Value.Struct.EMPTY, progress, UnappliedWrites.Waiting.NONE, 0, 0, 0);

        assertThat(Json.write(ConnectorDiagnosis.of(List.of(waiting), true).getFirst()))
                .contains("connector_behind", "cannot begin its copy", "the process 42", "End it.");
    }

    @Test
    void writes_that_postgres_refuses_for_now_are_a_finding_of_a_streaming_connector() {
        Connector.Problem refusal = new Connector.Problem("audit is denied", "Grant it.", Instant.EPOCH);
        ConnectorStatus waiting = new ConnectorStatus(
                "shop",
                Instant.EPOCH,
                Value.Struct.EMPTY,
                status(STREAMING, 0, 0, 0).progress(),
                new UnappliedWrites.Waiting(2, 200, Instant.EPOCH, refusal),
                0,
                0,
                0);

        assertThat(causes(waiting)).containsExactly("writes_waiting");
        assertThat(Json.write(ConnectorDiagnosis.of(List.of(waiting), true).getFirst()))
                .contains("audit is denied", "Grant it.");
        assertThat(Json.write(ConnectorDiagnosis.of(List.of(waiting), false).getFirst()))
                .doesNotContain("audit");
    }

    @Test
    void only_an_administrator_gets_the_error_and_its_remedy() {
        List<ConnectorStatus> halted = List.of(status(HALTED, 0, 0, 0));

        assertThat(Json.write(ConnectorDiagnosis.of(halted, true).getFirst()))
                .contains("db.internal refuses", "Ask db.internal.");
        assertThat(Json.write(ConnectorDiagnosis.of(halted, false).getFirst()))
                .contains("The connector shop has halted", "ibid connectors show")
                .doesNotContain("db.internal");
    }
}
