package io.ibid.core.query.preparation;

import static io.ibid.core.error.ErrorCode.QUERY_EVALUATION;
import static io.ibid.core.error.ErrorCode.QUERY_INVALID;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.function.Function;
import io.ibid.core.query.function.Functions;
import io.ibid.core.query.function.PeerFunction;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Expression.Operator;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Resolves names. The head of a path is, in this order, a variable of an enclosing loop, an alias of FROM, in ORDER BY
 * an alias of the projection, in a subquery a variable or an alias of an enclosing statement, or else a field. So the
 * same text may mean different things in two statements, and no later stage resolves names again. The binder also
 * rejects aggregates where there is no group, fields where there is no row, and unknown functions.
 */
public final class Binder {
    private final Preparation preparation;
    private final String text;
    private final List<Term> terms;
    private final List<String> loopVariables = new ArrayList<>();

    /** Null where subqueries are not allowed. */
    private final @Nullable SubqueryPlanner subqueries;

    /** Null outside a subquery. */
    private final @Nullable OuterNames outer;

    /** The number of leading terms that the current expression may refer to. */
    private int joined;

    private Map<String, Expression> projectionAliases = new LinkedHashMap<>();
    /** The clause of the current expression, if that clause has no row; otherwise null. */
    private @Nullable String constantPlace;

    private @Nullable String aggregateFreePlace;
    private boolean literalKeys;

    Binder(
            Preparation preparation,
            List<Term> terms,
            @Nullable SubqueryPlanner subqueries,
            @Nullable OuterNames outer) {
        this.preparation = preparation;
        this.text = preparation.text();
        this.terms = terms;
        this.subqueries = subqueries;
        this.outer = outer;
        joined = terms.size();
    }

    /** Binds an expression over rows in a clause that cannot have aggregates. */
    public Expression bind(Expression expression, String place) {
        aggregateFreePlace = place;
        return new DeclaredNames(text, terms).checked(bind(expression));
    }

    /** Binds the ON condition of a term, which may refer only to that term and the earlier ones. */
    Expression bindJoin(Expression condition, int term) {
        joined = term + 1;
        Expression bound = bind(condition, "ON");
        joined = terms.size();
        return bound;
    }

    /** Binds an expression that may contain aggregates. */
    public Expression bindAggregating(Expression expression) {
        aggregateFreePlace = null;
        return new DeclaredNames(text, terms).checked(bind(expression));
    }

    /** Binds an ORDER BY term, which sees the aliases of the projection. */
    public Expression bindOrder(Expression expression, Map<String, Expression> aliases) {
        projectionAliases = aliases;
        Expression bound = bindAggregating(expression);
        projectionAliases = new LinkedHashMap<>();
        return bound;
    }

    /** Binds an expression of a clause that has no row. */
    Expression bindConstant(Expression expression, String place) {
        constantPlace = place;
        Expression bound = bind(expression, place);
        constantPlace = null;
        return bound;
    }

    /** Binds an element of DOCUMENTS, whose keys must be strings. */
    Expression bindDocument(Expression expression) {
        literalKeys = true;
        Expression bound = bindConstant(expression, "DOCUMENTS");
        literalKeys = false;
        return bound;
    }

    private Expression bind(Expression expression) {
        return switch (expression) {
            case Expression.Names names -> names(names, names.names().size() > 1);
            case Expression.Keyed(int at, Expression.Names base, Expression.Parameter key) ->
                new Expression.Keyed(at, names(base, true), key);
            case Expression.Subquery subquery -> {
                if (subqueries == null) {
                    throw Parser.misplacedSubquery(subquery, text);
                }
                yield subqueries.bind(subquery, this);
            }
            case Expression.Call call -> call(call);
            case Expression.Aggregate aggregate -> aggregate(aggregate);
            case Expression.Quantified quantified -> {
                Expression.Loop loop = loop(quantified.loop());
                Expression condition = insideLoop(loop, quantified.condition());
                yield new Expression.Quantified(quantified.at(), quantified.quantifier(), loop, condition);
            }
            case Expression.ArrayComprehension array -> {
                Expression.Loop loop = loop(array.loop());
                yield new Expression.ArrayComprehension(
                        array.at(),
                        insideLoop(loop, array.element()),
                        loop,
                        array.condition() == null ? null : insideLoop(loop, array.condition()));
            }
            case Expression.ObjectComprehension object -> {
                Expression.Loop loop = loop(object.loop());
                yield new Expression.ObjectComprehension(
                        object.at(),
                        insideLoop(loop, object.name()),
                        insideLoop(loop, object.value()),
                        loop,
                        object.condition() == null ? null : insideLoop(loop, object.condition()));
            }
            case Expression.ObjectLiteral object -> {
                checkKeys(object);
                yield Trees.mapChildren(object, this::bind);
            }
            case Expression.Operation operation -> {
                checkComparison(operation);
                yield Trees.mapChildren(operation, this::bind);
            }
            case Expression.IsNull test -> nullTest(test);
            case Expression.InList in -> {
                preparation.addArrayArguments(ArrayArgument.ofList(in.elements()));
                TypeTests.check(in.operand(), in.elements(), preparation);
                yield Trees.mapChildren(in, this::bind);
            }
            case Expression.InArray in
            when in.array() instanceof Expression.ArrayLiteral list -> {
                preparation.addArrayArguments(ArrayArgument.ofList(list.elements()));
                TypeTests.check(in.operand(), list.elements(), preparation);
                yield Trees.mapChildren(in, this::bind);
            }
            case Expression.Case choice -> {
                if (choice.subject() != null) {
                    List<Expression> names = choice.branches().stream()
                            .map(Expression.When::condition)
                            .toList();
                    TypeTests.check(choice.subject(), names, preparation);
                }
                yield Trees.mapChildren(choice, this::bind);
            }
            default -> Trees.mapChildren(expression, this::bind);
        };
    }

    private Expression nullTest(Expression.IsNull test) {
        if (test.operand() instanceof Expression.Subquery) {
            preparation
                    .warnings()
                    .add("a subquery without a value is MISSING, not NULL; test it with IS MISSING or EXISTS");
        }
        preparation.addNullTest(test.operand());
        if (!preparation.takesMissingForNull()) {
            return Trees.mapChildren(test, this::bind);
        }
        Expression isAbsent = new Expression.Call(test.at(), "ismissingornull", List.of(bind(test.operand())));
        return test.negated() ? new Expression.Not(test.at(), isAbsent) : isAbsent;
    }

    /**
     * Returns whether a subquery sees this name as a variable or an alias, of this statement or of an enclosing one.
     *
     * @param qualifies whether a key follows the name. A name that stands alone is not an enclosing statement's alias,
     *     because fields are often named like collections
     */
    boolean declares(String head, boolean qualifies) {
        return loopVariables.contains(head)
                || (qualifies && isAlias(head))
                || (outer != null && outer.declares(head, qualifies));
    }

    private boolean isAlias(String name) {
        return terms.stream().anyMatch(term -> term.alias().equals(name));
    }

    /** Binds a path. See {@link #declares} for {@code qualifies}. */
    Expression names(Expression.Names written, boolean qualifies) {
        List<String> names = written.names();
        String head = names.getFirst();
        int at = written.at();
        // Each loop adds its variable and then its index to the list, so a position in the list is a slot.
        int slot = loopVariables.lastIndexOf(head);
        if (slot >= 0) {
            return members(new Expression.Variable(at, slot, head), names);
        }
        Expression outerValue = outer == null || isAlias(head) || projectionAliases.containsKey(head)
                ? null
                : outer.bind(written, qualifies);
        if (outerValue != null) {
            return outerValue;
        }
        if (constantPlace != null) {
            throw error(
                    QUERY_EVALUATION,
                    head + " is a field reference, but " + constantPlace + " has no document to read it from",
                    at);
        }
        for (int i = 0; i < terms.size(); i++) {
            if (terms.get(i).alias().equals(head)) {
                if (i >= joined) {
                    throw error(QUERY_EVALUATION, head + " cannot be referenced here, because it is joined later", at);
                }
                return names.size() == 1
                        ? new Expression.WholeDocument(at, i)
                        : new Expression.Field(at, i, new Path(names.subList(1, names.size())));
            }
        }
        Expression projected = projectionAliases.get(head);
        // In SUM(price) AS price … ORDER BY SUM(price) only the field can be meant.
        if (projected != null && (aggregateFreePlace == null || !Grouping.isAggregate(projected))) {
            return members(projected, names);
        }
        for (Term term : terms) {
            if (head.equals(term.hiddenName())) {
                if (preparation.isWriting()
                        && outer == null
                        && names.size() > 1
                        && !term.typing().hasSchema()) {
                    Path meant = new Path(names.subList(1, names.size()));
                    throw error(
                            QUERY_INVALID,
                            head + " has the alias " + term.alias() + " here; write " + term.alias() + "." + meant
                                    + ", or " + term.alias() + "." + new Path(names) + " for a field of that name",
                            at);
                }
                preparation
                        .warnings()
                        .add(head + " has the alias " + term.alias() + " here, so "
                                + Path.of(names.toArray(new String[0])) + " is read as a field of that alias");
            }
        }
        Term owner = outer == null ? null : ownerOf(head);
        if (owner != null && owner.typing().hasSchema() && !terms.contains(owner)) {
            throw error(
                    QUERY_EVALUATION,
                    head + " is not declared in the subquery's collection, did you mean " + Path.of(owner.alias(), head)
                            + "?",
                    at);
        }
        if (outer != null) {
            outer.addUnqualified(written);
        } else if (subqueries != null) {
            subqueries.addUnqualified(written, terms);
        }
        return terms.size() == 1 ? new Expression.Field(at, 0, new Path(names)) : unqualified(at, names);
    }

    /** Returns the terms whose fields a subquery in the current expression could read, innermost first. */
    List<Term> visibleTerms() {
        List<Term> visible = new ArrayList<>(terms.subList(0, constantPlace == null ? joined : 0));
        visible.removeIf(term -> term.system() && term.collection().equals(Term.DUAL));
        if (outer != null) {
            visible.addAll(outer.terms());
        }
        return visible;
    }

    boolean isOfSubquery() {
        return outer != null;
    }

    /** Returns the innermost term, of this statement or of an enclosing one, in which the schema allows the field. */
    @Nullable
    Term ownerOf(String field) {
        Path path = Path.of(field);
        for (Term term : terms) {
            if (!term.typing().hasSchema()
                    || path.equals(Term.ID)
                    || term.typing().shapeAt(path) != null) {
                return term;
            }
        }
        return outer == null ? null : outer.ownerOf(field);
    }

    /** Binds a field without an alias in a join. An unqualified {@code _id} is the composite id of the joined row. */
    private Expression unqualified(int at, List<String> names) {
        if (!names.getFirst().equals("_id")) {
            return new Expression.Unqualified(at, joined, new Path(names));
        }
        List<Expression.Pair> ids = new ArrayList<>();
        for (int i = 0; i < joined; i++) {
            Expression id = new Expression.Field(at, i, Term.ID);
            if (names.size() > 1 && names.get(1).equals(terms.get(i).alias())) {
                return members(id, names.subList(1, names.size()));
            }
            ids.add(new Expression.Pair(
                    new Expression.Literal(at, Value.of(terms.get(i).alias())), id));
        }
        return members(new Expression.ObjectLiteral(at, ids), names);
    }

    /** Returns a bound expression in which each {@code base[:key]} has become the path that its argument names. */
    public static Expression resolveKeys(Expression bound, String text, Value.Struct arguments) {
        Expression resolved = Trees.mapChildren(bound, child -> resolveKeys(child, text, arguments));
        if (resolved instanceof Expression.Keyed(int at, Expression base, Expression.Parameter key)) {
            return members(base, List.of("", key.asKey(arguments, text)));
        }
        // The text of a subscription identifies it, so a member without a key before it must keep its form.
        return resolved instanceof Expression.Member(int at, Expression base, String name) && !resolved.equals(bound)
                ? members(base, List.of("", name))
                : resolved;
    }

    /** Follows all names but the first, which is that of the base. */
    private static Expression members(Expression base, List<String> names) {
        if (base instanceof Expression.Field field && names.size() > 1) {
            Path path = field.path();
            for (String name : names.subList(1, names.size())) {
                path = path.child(name);
            }
            return new Expression.Field(field.at(), field.term(), path);
        }
        if (base instanceof Expression.Unqualified field && names.size() > 1) {
            Path path = field.path();
            for (String name : names.subList(1, names.size())) {
                path = path.child(name);
            }
            return new Expression.Unqualified(field.at(), field.terms(), path);
        }
        if (base instanceof Expression.WholeDocument document && names.size() > 1) {
            return new Expression.Field(base.at(), document.term(), new Path(names.subList(1, names.size())));
        }
        Expression result = base;
        for (int i = 1; i < names.size(); i++) {
            result = new Expression.Member(base.at(), result, names.get(i));
        }
        return result;
    }

    private Expression.Loop loop(Expression.Loop loop) {
        return new Expression.Loop(loop.index(), loop.variable(), loop.within(), bind(loop.source()));
    }

    private Expression insideLoop(Expression.Loop loop, Expression inner) {
        loopVariables.add(loop.variable());
        // An unnamed index still has its slot, under a name that no variable can have.
        loopVariables.add(loop.index() == null ? "\0" : loop.index());
        Expression bound = bind(inner);
        loopVariables.removeLast();
        loopVariables.removeLast();
        return bound;
    }

    private Expression call(Expression.Call call) {
        List<Expression> arguments = call.arguments();
        if (call.name().equalsIgnoreCase("siblings")) {
            requireCount(call, "siblings", 1, 1);
            Expression argument = bind(arguments.getFirst());
            if (!(argument instanceof Expression.Field field)
                    || field.path().keys().getFirst().equals("_id")) {
                throw error(QUERY_INVALID, "siblings requires a field path", call.at());
            }
            return new Expression.Call(call.at(), "siblings", List.of(argument));
        }
        if (call.name().equalsIgnoreCase("unsaved")) {
            requireCount(call, "unsaved", 0, 0);
            return new Expression.Call(call.at(), "unsaved", List.of());
        }
        PeerFunction ofPeer = PeerFunction.find(call.name());
        if (ofPeer == PeerFunction.MAY_WRITE) {
            requireCount(call, ofPeer.text(), 2, 2);
            return Trees.mapChildren(new Expression.Call(call.at(), ofPeer.text(), arguments), this::bind);
        }
        if (ofPeer == PeerFunction.SUBSCRIBED
                || call.name().equalsIgnoreCase("field_types")
                || call.name().equalsIgnoreCase("merge_state")
                || call.name().equalsIgnoreCase("removed_edits")
                || call.name().equalsIgnoreCase("conflicts")) {
            String name = call.name().toLowerCase(Locale.ROOT);
            requireCount(call, name, 1, 1);
            if (!(bind(arguments.getFirst()) instanceof Expression.WholeDocument document)) {
                throw error(QUERY_INVALID, name + " takes the name or alias of a collection", call.at());
            }
            return new Expression.Call(call.at(), name, List.of(document));
        }
        Function function = Functions.find(call.name());
        if (function == null) {
            String nearest = Functions.nearest(call.name());
            String message =
                    "unknown function " + call.name() + (nearest.isEmpty() ? "" : ", did you mean " + nearest + "?");
            throw error(QUERY_INVALID, message, call.at());
        }
        requireCount(call, function.name(), function.argumentsMin(), function.argumentsMax());
        if (function.name().equals("isnull")) {
            preparation.addNullTest(arguments.getFirst());
            if (preparation.takesMissingForNull()) {
                return new Expression.Call(call.at(), "ismissingornull", List.of(bind(arguments.getFirst())));
            }
        }
        // The call gets the function's canonical name, so that GROUP BY upper(a) is the key of SELECT UPPER(a).
        return Trees.mapChildren(new Expression.Call(call.at(), function.name(), arguments), this::bind);
    }

    private void requireCount(Expression.Call call, String name, int min, int max) {
        int count = call.arguments().size();
        if (count < min || count > max) {
            String wanted = min == max ? "" + min : max == Function.ANY_NUMBER ? "at least " + min : min + " to " + max;
            throw error(
                    QUERY_INVALID,
                    name + " takes " + wanted + (wanted.endsWith("1") ? " argument" : " arguments") + ", found "
                            + count,
                    call.at());
        }
    }

    private Expression aggregate(Expression.Aggregate aggregate) {
        if (aggregateFreePlace != null) {
            throw error(
                    QUERY_EVALUATION,
                    aggregate.kind().name() + " is an aggregate and is not allowed in " + aggregateFreePlace,
                    aggregate.at());
        }
        if (!loopVariables.isEmpty()) {
            throw error(
                    QUERY_EVALUATION,
                    aggregate.kind().name() + " is an aggregate and is not allowed in a loop",
                    aggregate.at());
        }
        if (aggregate.operand() == null) {
            return aggregate;
        }
        aggregateFreePlace = "an aggregate";
        Expression.Aggregate bound = (Expression.Aggregate) Trees.mapChildren(aggregate, this::bind);
        bound.order().forEach(order -> KeyClauses.check("ORDER BY", order.key(), preparation));
        aggregateFreePlace = null;
        return bound;
    }

    private void checkKeys(Expression.ObjectLiteral object) {
        for (Expression.Pair pair : object.pairs()) {
            if (pair.key() instanceof Expression.Names names
                    && names.names().size() == 1
                    && !loopVariables.contains(names.names().getFirst())) {
                if (literalKeys) {
                    throw error(QUERY_INVALID, "Cannot convert to a literal", names.at());
                }
                preparation
                        .warnings()
                        .add("the key " + names.names().getFirst()
                                + " is not quoted, so the value of the field with that name is used as the key");
            }
        }
    }

    private void checkComparison(Expression.Operation operation) {
        if (!operation.operator().isComparison()) {
            return;
        }
        Expression left = operation.left();
        Expression right = operation.right();
        if (left instanceof Expression.Literal a
                && right instanceof Expression.Literal b
                && kindOf(a.value()) != kindOf(b.value())
                && kindOf(a.value()) * kindOf(b.value()) != 0) {
            preparation.warnings().add("comparing values of different types gives MISSING");
        }
        if (operation.operator() == Operator.EQUAL || operation.operator() == Operator.NOT_EQUAL) {
            TypeTests.check(left, List.of(right), preparation);
            TypeTests.check(right, List.of(left), preparation);
        }
    }

    /**
     * Returns one number for each type of comparable values, and 0 for NULL and MISSING, which compare with nothing.
     */
    private static int kindOf(Value value) {
        return switch (value) {
            case Value.Bool bool -> 1;
            case Value.Int number -> 2;
            case Value.Float number -> 2;
            case Value.Text text -> 3;
            case Value.Binary binary -> 4;
            case Value.Array array -> 5;
            case Value.Struct struct -> 6;
            case Value.Null none -> 0;
            case Value.Missing missing -> 0;
        };
    }

    private QueryException error(ErrorCode code, String message, int at) {
        return QueryException.at(code, message, text, at);
    }
}
