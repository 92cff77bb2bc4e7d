package io.ibid.core.query;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.legacy.LegacyCondition;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.ParserTest;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.StatementGenerator;
import io.ibid.core.value.Value;
import io.ibid.testkit.FuzzTarget;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A statement must be rejected with a position, or else print as it was parsed, and give a result or an Ibid error. A
 * subscription must mean the same to the peer that receives it. Input that is not a statement is tried as a condition
 * of the legacy language.
 */
class DqlJazzerTest implements FuzzTarget {
    private static final List<Value.Struct> DOCUMENTS = OracleStore.documents(1).subList(0, 3);

    @Override
    public List<byte[]> seeds() {
        Stream<String> generated = IntStream.range(0, 60)
                .boxed()
                .flatMap(seed -> Stream.of(
                        new StatementGenerator(seed).statement(),
                        new SelectCases(seed).select(),
                        new MutationCases(seed).mutation()));
        Stream<String> others = Stream.of(
                "SELECT * FROM COLLECTION c (m MAP (n COUNTER)) x WHERE x.a IN (1, :one) AND ANY v IN b SATISFIES v > 1 END",
                "a.b['c-d'][0] == 'x' && !(n >= 1.5 || contains([1, null], $args.one)) && regex(s, '^a.*')");
        return Stream.concat(generated, others)
                .map(text -> text.getBytes(UTF_8))
                .toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        String text = new String(input, UTF_8);
        try {
            Parser.parse(text);
        } catch (QueryException rejected) {
            assertThat(rejected.code()).isIn(ErrorCode.QUERY_INVALID, ErrorCode.QUERY_UNSUPPORTED);
            assertThat(rejected.place()).isNotNull();
            return isLegacyCondition(text);
        }
        if (!Parser.nestsDeeply(text)) { // printing adds parentheses, which count as levels
            ParserTest.assertPrintsAsParsed(text);
        }
        execute(text);
        subscribe(text);
        return true;
    }

    private static boolean isLegacyCondition(String text) {
        try {
            LegacyCondition.toDql(text, OracleStore.ARGUMENTS, "c");
            return true;
        } catch (IbidException rejected) {
            return false;
        }
    }

    private static void execute(String text) {
        MapStore store = new MapStore();
        DOCUMENTS.forEach(document -> store.put("c", document));
        try {
            Statement statement = Statement.prepare(text, StatementOptions.FLEXIBLE);
            StatementKind.Needs needs = statement.kind().needs();
            if (needs == StatementKind.Needs.SOURCE || needs == StatementKind.Needs.TARGET) {
                try (Result result =
                        statement.execute((Target) store, OracleStore.ARGUMENTS, new HostileTextTest.Budget())) {
                    result.rest().forEach(row -> row.appendJson(new StringBuilder()));
                }
            }
        } catch (IbidException failed) {
            assertThat(failed.getMessage()).isNotBlank();
        }
    }

    private static void subscribe(String text) {
        SubscriptionQuery query;
        try {
            query = SubscriptionQuery.prepare(text, StatementOptions.FLEXIBLE, OracleStore.ARGUMENTS);
        } catch (IbidException rejected) {
            return;
        }
        assertThat(SubscriptionQuery.ofCanonical(query.canonicalText(), query.arguments()))
                .isEqualTo(query);
    }
}
