package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.plan.StatementOptions;
import org.junit.jupiter.api.Test;

class RemoteQueryTest {
    private static RemoteQuery prepare(String text) {
        return RemoteQuery.prepare(text, StatementOptions.FLEXIBLE);
    }

    @Test
    void its_halves_are_a_choice_of_peers_and_a_statement_for_them() {
        RemoteQuery query =
                prepare("SYNC CONTEXT ( PEERS WHERE peerKeyString = 'pkAg' ) SELECT * FROM cars WHERE _id = :id");
        assertThat(query.peers().systemCollections()).containsExactly("peers");
        assertThat(query.peers().kind()).isEqualTo(StatementKind.SELECT);
        assertThat(query.remoteStatement().text()).isEqualTo("SELECT * FROM cars WHERE _id = :id");
        assertThat(prepare("SYNC CONTEXT (PEERS WHERE os = 'Größe 🚗') PROFILE SELECT a FROM b;")
                        .remoteStatement()
                        .kind())
                .isEqualTo(StatementKind.PROFILE);
        assertThat(prepare("SYNC CONTEXT (PEERS WHERE true) EXPLAIN SELECT a FROM b")
                        .remoteStatement()
                        .kind())
                .isEqualTo(StatementKind.EXPLAIN);
    }

    @Test
    void an_error_in_either_half_shows_its_place_in_the_whole_text() {
        assertThatThrownBy(() -> prepare("SYNC CONTEXT (PEERS WHERE nonsense(1)) SELECT * FROM cars"))
                .hasMessageContaining("(line 1, column 27)");
        assertThatThrownBy(() -> prepare("SYNC CONTEXT (PEERS WHERE true) SELECT nonsense(1) FROM cars"))
                .hasMessageContaining("(line 1, column 40)");
    }

    @Test
    void other_statements_are_refused() {
        assertThatThrownBy(() -> prepare("SELECT * FROM cars")).hasMessageContaining("must have the form SYNC CONTEXT");
        assertThatThrownBy(() -> prepare("SYNC CONTEXT (PEERS WHERE true) DELETE FROM cars"))
                .hasMessageContaining("column 33");
    }
}
