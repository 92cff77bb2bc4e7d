package io.ibid.core.auth;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.IdCondition;
import io.ibid.core.query.SetCondition;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.Printer;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic DQL condition over the fields of one struct, evaluated within the limits of a subscription.
 * Immutable.
 */
final class Condition implements IdCondition {
    private static final String ALIAS = "$subject";

    private final String dql;
    private final SubscriptionQuery query;

    /** Null unless the condition names sets. It then decides in place of the query, whose sets are empty. */
    private final @Nullable SetCondition bySets;

    /**
     * @param fields the top-level fields that the condition may read
     * @throws IbidException if the text is not such a condition; the message names the cause, and the caller names the
     *     text
     */
    Condition(String dql, Value.Struct arguments, List<String> fields) {
        if (Parser.nestsDeeply(dql)) {
            throw new IbidException(ErrorCode.VALIDATION, "it is nested deeper than " + Parser.SHALLOW + " levels");
        }
        this.dql = dql;
        this.bySets = null;
        Expression parsed = Parser.parseExpression(dql);
        query = SubscriptionQuery.prepare(asQuery(parsed), StatementOptions.FLEXIBLE, arguments);
        SortedSet<String> read = query.fields();
        Trees.any(parsed, node -> {
            if (node instanceof Expression.Names(int at, List<String> path)) {
                String first = path.getFirst();
                if (!fields.contains(first) && (read.contains(first) || first.equals("_id") || first.equals(ALIAS))) {
                    throw new IbidException(
                            ErrorCode.VALIDATION,
                            "it reads the path " + String.join(".", path) + ", but may read only "
                                    + String.join(", ", fields) + ", or their parts");
                }
            }
            return false;
        });
    }

    private Condition(Condition checked, SetCondition bySets) {
        this.dql = checked.dql;
        this.query = checked.query;
        this.bySets = bySets;
    }

    /** Like the constructor, for a condition whose parameters are sets, which are empty. */
    static Condition withSets(String dql, List<String> fields) {
        Value.Struct sets =
                Parser.nestsDeeply(dql) ? Value.Struct.EMPTY : SetCondition.emptySetsOf(Parser.parseExpression(dql));
        Condition checked = new Condition(dql, sets, fields);
        return sets.isEmpty() ? checked : new Condition(checked, SetCondition.of(asQuery(checked.expression())));
    }

    private static String asQuery(Expression condition) {
        return "SELECT * FROM `" + ALIAS + "` WHERE " + Printer.print(condition);
    }

    Condition withMembers(SetMembers members) {
        return bySets == null ? this : new Condition(this, bySets.with(members::of));
    }

    @Nullable
    SetCondition bySets() {
        return bySets;
    }

    /** Returns whether the condition is TRUE for every subject, whatever values its sets have. */
    boolean holdsAlways() {
        return query.isUnfiltered();
    }

    /**
     * Returns whether the condition is TRUE for the subject. It is not if the evaluation fails or exceeds its limits.
     */
    boolean holdsFor(Value.Struct subject) {
        StructRow row = StructRow.of(subject, query.typing());
        return bySets == null ? query.matches(row) : bySets.matches(row);
    }

    /** See {@link SubscriptionQuery#criteria}. */
    List<List<Criterion>> criteria() {
        return bySets == null ? query.criteria() : bySets.criteria();
    }

    @Override
    public List<List<Criterion>> idCriteria() {
        return bySets == null ? query.idCriteria() : bySets.idCriteria();
    }

    /** Parses the condition anew: few callers need the tree, and a server holds many conditions. */
    Expression expression() {
        return Parser.parseExpression(dql);
    }

    /** Returns a string that is equal for conditions that differ only in spelling. */
    String canonicalText() {
        return bySets == null ? query.canonicalText() : dql;
    }

    /**
     * Returns the cause of a failure to compile. It omits the position, which refers to a statement that the user never
     * wrote.
     */
    static String causeOf(IbidException failure) {
        return failure instanceof QueryException query ? query.bareText() : String.valueOf(failure.getMessage());
    }
}
