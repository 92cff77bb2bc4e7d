package io.ibid.postgres.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.postgres.undo.UndoSafety.Mode;
import io.ibid.server.feed.ConnectorUndo.Objection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UndoSafetyTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WRITABLE  | inserts updates triggers         | right     |
            READ_ONLY | migrated                         | right     |
            READ_ONLY | inserts                          | refused   | read-only
            READ_ONLY | updates migrated                 | refused   | read-only
            LOG       | inserts                          | right     |
            LOG       | inserts triggers                 | forceable | a second time
            LOG       | updates                          | refused   | cannot be updated
            WRITABLE  | inserts forbidden omitted        | refused   | column forbidden
            WRITABLE  | inserts omitted                  | forceable | columns omitted
            WRITABLE  | updates omitted children         | right     |
            WRITABLE  | inserts children                 | forceable | rows of children
            WRITABLE  | updates migrated                 | forceable | migrated since
            WRITABLE  | inserts waiting rejected         | refused   | deletion waits
            WRITABLE  | inserts omitted children         | forceable | columns omitted; the deletion may
            WRITABLE  | updates migrated rejected        | forceable | the mistake; PostgreSQL would reject
            WRITABLE  | inserts reused                   | forceable | another row
            WRITABLE  | inserts rejected                 | forceable | would reject
            WRITABLE  | inserts triggers altered         | forceable | values of altered
            WRITABLE  | updates triggers changed         | forceable | write to changed
            WRITABLE  | inserts triggers appended        | forceable | write to appended
            WRITABLE  | inserts triggers appended audits | right     |
            WRITABLE  | inserts triggers audits          | right     |
            WRITABLE  | updates triggers appended        | right     |
            """)
    void decides(Mode mode, String facts, String outcome, @Nullable String reason) {
        Function<String, List<String>> list = fact -> facts.contains(fact) ? List.of(fact) : List.of();
        Objection objection = UndoSafety.decide(
                        new UndoSafety.TableFacts(
                                mode,
                                facts.contains("triggers"),
                                list.apply("omitted"),
                                list.apply("children"),
                                orNull(facts, "migrated")),
                        new UndoSafety.RepairFacts(
                                facts.contains("inserts"),
                                facts.contains("updates"),
                                orNull(facts, "forbidden"),
                                facts.contains("waiting"),
                                facts.contains("reused")),
                        new UndoSafety.TrialFacts(
                                orNull(facts, "rejected"),
                                Set.copyOf(list.apply("altered")),
                                Set.copyOf(list.apply("changed")),
                                Set.copyOf(list.apply("appended")),
                                facts.contains("audits") ? Set.of("appended") : Set.of()))
                .stream()
                .reduce(Objection::and)
                .orElse(null);

        assertThat(objection == null ? "right" : objection.isForceable() ? "forceable" : "refused")
                .isEqualTo(outcome);
        if (objection != null) {
            assertThat(objection.reason()).contains(reason);
            assertThat(objection.remedy()).containsAnyOf("PostgreSQL's own backup", "give-up");
        }
    }

    private static @Nullable String orNull(String facts, String fact) {
        return facts.contains(fact) ? fact : null;
    }
}
