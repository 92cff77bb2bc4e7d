package io.ibid.core.query.execution;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.syntax.QueryException;
import java.util.List;

/** Runs CREATE INDEX and DROP INDEX, which return no rows. */
public final class SchemaExecution {
    private final String text;
    private final Scope scope;
    private final Schema schema;

    public SchemaExecution(String text, Scope scope, Schema schema) {
        this.text = text;
        this.scope = scope;
        this.schema = schema;
    }

    public Result run(Program program) {
        return switch (program) {
            case Program.CreateIndex(
                    int at,
                    String collection,
                    String name,
                    List<IndexShape.Key> keys,
                    IndexShape.Kind kind,
                    boolean lenient) ->
                placed(
                        StatementKind.CREATE_INDEX,
                        at,
                        () -> schema.create(
                                new IndexShape(
                                        collection,
                                        name,
                                        keys,
                                        kind == IndexShape.Kind.ORDERED && schema.includesMissing(),
                                        kind),
                                lenient));
            case Program.DropIndex(int at, String collection, String name, boolean lenient) ->
                placed(StatementKind.DROP_INDEX, at, () -> schema.drop(collection, name, lenient));
            default -> throw new AssertionError(program);
        };
    }

    private Result placed(StatementKind kind, int at, Runnable action) {
        return QueryException.placed(text, at, () -> {
            action.run();
            return new FinishedResult(kind, List.of(), List.of(), scope.warnings());
        });
    }
}
