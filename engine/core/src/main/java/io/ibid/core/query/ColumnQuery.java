package io.ibid.core.query;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.Binder;
import io.ibid.core.query.preparation.KeyClauses;
import io.ibid.core.query.preparation.Preparation;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Notation;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.Printer;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.OrderedKey;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * {@code SELECT column FROM collection [WHERE condition] [ORDER BY keys]} with its arguments bound. Each document is
 * evaluated alone and within the limits of a subscription, so no document's content can make the query fail. Immutable.
 */
public final class ColumnQuery implements RowFilter {
    private static final int STEPS_PER_DOCUMENT = 16;

    private final String collection;
    private final String idsQuery;
    private final Value.Struct arguments;
    private final ConditionFilter condition;
    private final List<List<Criterion>> criteria;
    private final ConditionFilter column;
    private final List<SortKey> order = new ArrayList<>();
    private final FieldUse read;

    private record SortKey(ConditionFilter key, boolean isDescending) {}

    /** @throws IbidException if the text has another form, or fails with these arguments whatever the documents are */
    public ColumnQuery(String text, Value.Struct arguments) {
        Command.Select select = parse(text);
        Command.Projection.Column selected =
                (Command.Projection.Column) select.projections().getFirst();
        Expression where = select.where() == null ? new Expression.Literal(0, Value.TRUE) : select.where();
        Preparation preparation = new Preparation(text, StatementOptions.FLEXIBLE);
        Term term = preparation.term(Objects.requireNonNull(select.from()));
        if (term.system()) {
            throw unsupported("it may not read a system collection");
        }
        Binder binder = preparation.binder(List.of(term));
        List<Expression> all = new ArrayList<>(List.of(where, selected.expression()));
        select.range().order().forEach(sorted -> all.add(withoutAlias(sorted.key(), selected)));
        this.read = FieldUse.of(0, List.of(binder.bind(new Expression.And(0, all), "a set")));
        // A subscription rejects the functions whose results can change without a change of the document.
        SubscriptionQuery.prepare(
                "SELECT *" + fromWhere(term, new Expression.And(0, all)), StatementOptions.FLEXIBLE, arguments);

        Expression boundWhere = binder.bind(where, "WHERE");
        this.collection = term.collection();
        this.arguments = arguments;
        this.idsQuery = "SELECT _id" + fromWhere(term, where);
        this.condition = compile(boundWhere, text, arguments);
        this.criteria = new Criteria(part -> ConditionFilter.constant(part, text, arguments)).alternatives(boundWhere);
        this.column = compile(binder.bind(selected.expression(), "a set"), text, arguments);
        for (Command.OrderTerm sorted : select.range().order()) {
            Expression numbered = KeyClauses.column(sorted.key(), select);
            Expression key = binder.bind(numbered == null ? withoutAlias(sorted.key(), selected) : numbered, "a set");
            order.add(new SortKey(compile(key, text, arguments), sorted.descending()));
        }
    }

    /**
     * Returns the syntax tree, which has a FROM term and one column.
     *
     * @throws IbidException if the text has another form
     */
    public static Command.Select parse(String text) {
        if (!(Parser.parse(text, Parser.SHALLOW) instanceof Command.Select select)
                || select.projections().size() != 1
                || !(select.projections().getFirst() instanceof Command.Projection.Column)) {
            throw unsupported("it must SELECT exactly one column");
        }
        Command.FromTerm from = select.from();
        if (from == null || !select.joins().isEmpty()) {
            throw unsupported("it must read exactly one collection; use an earlier set in place of a JOIN");
        }
        if (select.grouping() != null
                || select.having() != null
                || select.range().limit() != null
                || select.range().offset() != null) {
            throw unsupported("it may have WHERE and ORDER BY, but no GROUP BY, HAVING, LIMIT or OFFSET");
        }
        if (select.directive() != null
                || !from.hints().isEmpty()
                || !from.collection().definitions().isEmpty()) {
            throw unsupported("it may have no directive, USE clause or type definition");
        }
        return select;
    }

    private static Expression withoutAlias(Expression node, Command.Projection.Column column) {
        if (node instanceof Expression.Names(int at, List<String> names)
                && names.getFirst().equals(column.alias())) {
            Expression path = column.expression();
            for (String name : names.subList(1, names.size())) {
                path = new Expression.Member(at, path, name);
            }
            return path;
        }
        return Trees.mapChildren(node, child -> withoutAlias(child, column));
    }

    private static String fromWhere(Term term, Expression where) {
        StringBuilder out = new StringBuilder(" FROM ");
        Notation.name(out, term.collection());
        Notation.name(out.append(" AS "), term.alias());
        return out.append(" WHERE ").append(Printer.print(where)).toString();
    }

    /**
     * Also tries each call with empty strings for the document's values. A call that fails even then, as with an invalid
     * pattern, would fail for every document, and that must not look like an empty result.
     */
    private static ConditionFilter compile(Expression bound, String text, Value.Struct arguments) {
        Expression blank = new Expression.Literal(0, Value.of(""));
        Trees.any(bound, node -> {
            if (node instanceof Expression.Call || node instanceof Expression.Match) {
                Expression probe = Trees.mapChildren(node, child -> Compiler.isRowIndependent(child) ? child : blank);
                new ConditionFilter(probe, text, arguments).evaluate(StructRow.of(Value.Struct.EMPTY, Typing.FLEXIBLE));
            }
            return false;
        });
        return new ConditionFilter(bound, text, arguments);
    }

    private static IbidException unsupported(String cause) {
        return new IbidException(ErrorCode.QUERY_UNSUPPORTED, cause);
    }

    public String collection() {
        return collection;
    }

    /** Returns the parts of a document that the query reads. */
    public FieldUse read() {
        return read;
    }

    /** See {@link SubscriptionQuery#criteria}. */
    public List<List<Criterion>> criteria() {
        return criteria;
    }

    @Override
    public boolean matches(Row row) {
        return Truth.isTrue(valueOrMissing(condition, row));
    }

    /** Returns the column's value, or MISSING if it cannot be evaluated for this document. */
    public Value column(Row row) {
        return valueOrMissing(column, row);
    }

    /** Returns bytes that sort as the document does, as far as the first {@code bytesPerKey} of each key decide that. */
    public byte[] sortKey(Row row, int bytesPerKey) {
        ByteWriter out = new ByteWriter();
        for (SortKey sorted : order) {
            byte[] key = OrderedKey.encode(valueOrMissing(sorted.key(), row));
            for (int i = 0; i < Math.min(key.length, bytesPerKey); i++) {
                out.u8((sorted.isDescending() ? ~key[i] : key[i]) & 0xff);
            }
        }
        return out.toByteArray();
    }

    private static Value valueOrMissing(ConditionFilter expression, Row row) {
        try {
            return expression.evaluate(row);
        } catch (IbidException failure) {
            if (isOfStore(failure)) {
                throw failure;
            }
            return Value.MISSING;
        }
    }

    private static boolean isOfStore(IbidException failure) {
        return failure.code() == ErrorCode.STORE_BACKEND
                || failure.code() == ErrorCode.STORE_CORRUPT
                || failure.code() == ErrorCode.STORE_CLOSED;
    }

    /**
     * Visits each matching document, in no particular order, and through an index if one fits.
     *
     * @param onRestart called if the visits begin again
     * @return about how many documents were read
     * @throws IbidException if the store cannot be read
     */
    public long forEachMatch(Source source, Consumer<Row> visitor, Runnable onRestart) {
        long documents = source.count(collection);
        FilterLimits limits = new FilterLimits(STEPS_PER_DOCUMENT * documents);
        try (Result ids = Statement.prepare(idsQuery, StatementOptions.FLEXIBLE).execute(source, arguments, limits)) {
            for (ResultRow id = ids.next(); id != null; id = ids.next()) {
                Row row = source.find(collection, DocumentId.of(id.value().get("_id")), Typing.FLEXIBLE);
                if (row != null && matches(row)) {
                    visitor.accept(row);
                }
            }
            return limits.steps();
        } catch (IbidException failure) {
            if (isOfStore(failure)) {
                throw failure;
            }
        }
        // One document can fail a statement, but not a scan that tests each document alone.
        onRestart.run();
        try (Rows rows = source.scan(collection, Typing.FLEXIBLE)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                if (matches(row)) {
                    visitor.accept(row);
                }
            }
        }
        return documents;
    }
}
