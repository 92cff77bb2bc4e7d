package io.ibid.core.query.preparation;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Functions;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.SchemaParser;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The compiled condition of a CHECK. It reads a document that has only the checked field. Thread-safe. */
public final class CheckCondition {
    private static final Value[] NO_PARAMETERS = new Value[0];

    /** An alias that hides no field. */
    private static final String ALIAS = "\0";

    private final Compiled condition;
    private final Scope.Layout layout;
    private final @Nullable Object[] caches;

    /** @param source a condition that {@link #validate} has accepted */
    CheckCondition(String source) {
        this(source, Parser.parseExpression(source));
    }

    private CheckCondition(String text, Expression parsed) {
        Preparation preparation = new Preparation(text, StatementOptions.FLEXIBLE);
        condition =
                preparation.compiled(preparation.binder(terms(Typing.FLEXIBLE)).bind(parsed, "CHECK"));
        layout = preparation.compiler().layout(1);
        caches = new Object[layout.caches()];
    }

    private static List<Term> terms(Typing typing) {
        return List.of(new Term(0, "the schema", false, ALIAS, typing, List.of()));
    }

    /** Rejects a condition whose result depends on anything but the field's value. */
    public static void validate(String schema, String field, FieldShape shape, Expression parsed) {
        if (Trees.hasSubquery(parsed)) {
            throw dependsOn(field, "a subquery", schema, parsed);
        }
        Expression bound = new CheckCondition(schema, parsed).condition.expression();
        requireOnly(field, bound, schema);
        FieldShape document = FieldShape.withFields(ShapeKind.MAP, Collections.singletonMap(field, shape));
        new DeclaredNames(schema, terms(new Typing(new TreeMap<>(), false, FieldType.MAP, document))).checked(bound);
    }

    private static void requireOnly(String field, Expression node, String schema) {
        String foreign = switch (node) {
            case Expression.Field named
            when !named.path().key(0).equals(field) -> named.path().toString();
            case Expression.Parameter parameter -> ":" + parameter.name();
            case Expression.Keyed keyed -> ":" + keyed.key().name();
            case Expression.Call call
            when Functions.find(call.name()) == null || Compiler.isVolatile(call) -> call.name() + "()";
            default -> null;
        };
        if (foreign != null) {
            throw dependsOn(field, foreign, schema, node);
        }
        Trees.forEachChild(node, child -> requireOnly(field, child, schema));
    }

    private static QueryException dependsOn(String field, String foreign, String schema, Expression node) {
        String message = "the CHECK of " + field + " depends on " + foreign + ": " + SchemaParser.ONLY_OWN_REGISTER;
        return QueryException.at(ErrorCode.QUERY_INVALID, message, schema, node.at());
    }

    boolean holds(String field, Value value, Limits limits) {
        Scope scope = new Scope(layout, NO_PARAMETERS, limits, caches);
        scope.rows[0] = StructRow.of(Value.Struct.ofSorted(new String[] {field}, new Value[] {value}), Typing.FLEXIBLE);
        try {
            return condition.holds(scope);
        } finally {
            scope.releaseMemory();
        }
    }
}
