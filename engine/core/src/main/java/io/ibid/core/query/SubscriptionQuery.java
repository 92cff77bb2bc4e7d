package io.ibid.core.query;

import static io.ibid.core.error.ErrorCode.QUERY_UNSUPPORTED;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.data.IndexCatalogue;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.function.Functions;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.Binder;
import io.ibid.core.query.preparation.Preparation;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Notation;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.Printer;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The query of a subscription: {@code SELECT * FROM collection [WHERE condition]} with its arguments bound. Immutable.
 *
 * <p>Two equivalent queries have the same canonical text and arguments, however their authors have named parameters,
 * aliases and variables. Text and arguments are sent to remote peers, which rebuild an equal query with
 * {@link #ofCanonical}. The remote peer's settings do not matter, because the head of the text states whether strict
 * mode applies.
 */
public final class SubscriptionQuery implements RowFilter, IdCondition {
    private static final String STRICT_HEAD = "/*+ {\"#strict\":true} */ ";

    /** The canonical text has explicit parentheses, so each operator may add two levels of nesting. */
    private static final int CANONICAL_NESTING_MAX = 2 * Parser.SHALLOW + 2;

    private static final int STEPS_PER_DOCUMENT = 16;

    private final Term term;
    private final String canonicalText;
    private final Value.Struct arguments;
    private final byte[] canonicalArguments;
    private final int sizeBytes;
    private volatile Value.@Nullable Binary digest;
    private volatile @Nullable String argumentsJson;
    private final @Nullable ConditionFilter condition;

    /** Whether a statement would select other dates than this query does, which an older peer has written. */
    private final boolean ordersDatesByText;

    private final Criteria.Alternatives criteria;
    private final FieldUse read;
    private final List<String> warnings;

    private SubscriptionQuery(
            Term term,
            String canonicalText,
            Value.Struct arguments,
            @Nullable ConditionFilter condition,
            boolean ordersDatesByText,
            Criteria.Alternatives criteria,
            FieldUse read,
            List<String> warnings) {
        this.criteria = criteria;
        this.read = read;
        this.warnings = List.copyOf(warnings);
        this.term = term;
        this.canonicalText = canonicalText;
        this.arguments = arguments;
        this.canonicalArguments = Cbor.encode(arguments);
        this.sizeBytes = canonicalText.getBytes(StandardCharsets.UTF_8).length + canonicalArguments.length;
        this.condition = condition;
        this.ordersDatesByText = ordersDatesByText;
    }

    /**
     * Prepares a subscription as its author has written it.
     *
     * @param options the settings of the subscribing peer, which the canonical text records
     * @throws QueryException {@code query/unsupported} for a clause that a subscription may not have, and as
     *     {@link Statement#prepare}
     */
    public static SubscriptionQuery prepare(String text, StatementOptions options, Value.Struct arguments) {
        return new Builder(text, options, arguments, /* isCanonical= */ false).query();
    }

    /**
     * As {@link #prepare}, for a subscription that is registered on this peer. It also rejects {@code IN (:array)}, which
     * stored rules and the subscriptions of other peers may contain.
     */
    public static SubscriptionQuery ofApplication(String text, StatementOptions options, Value.Struct arguments) {
        SubscriptionQuery query = prepare(text, options, arguments);
        Preparation preparation = new Preparation(text, options.withSchema(DeclaredSchema.NONE));
        Command.Select select = (Command.Select) Parser.parse(text);
        if (select.where() != null) {
            preparation.binder(List.of(query.term)).bind(select.where(), "WHERE");
        }
        preparation.arrayArguments().forEach(element -> element.check(arguments, text));
        return query;
    }

    /** Rebuilds a query from its {@link #canonicalText} and {@link #arguments}, on this peer or another. */
    public static SubscriptionQuery ofCanonical(String canonicalText, Value.Struct arguments) {
        boolean strict = canonicalText.startsWith(STRICT_HEAD);
        String text = strict ? canonicalText.substring(STRICT_HEAD.length()) : canonicalText;
        return new Builder(
                        text,
                        strict ? StatementOptions.STRICT : StatementOptions.FLEXIBLE,
                        arguments,
                        /* isCanonical= */ true)
                .query();
    }

    /** The inputs and steps of preparing one query. */
    private record Builder(String text, StatementOptions options, Value.Struct arguments, boolean isCanonical) {

        SubscriptionQuery query() {
            Parser.Parsed parsed = Parser.parseWithWarnings(text, isCanonical ? CANONICAL_NESTING_MAX : Parser.SHALLOW);
            if (!(parsed.command() instanceof Command.Select select)) {
                throw unsupported("non-SELECT statement", 0);
            }
            requireSubscribable(select);
            Preparation preparation = new Preparation(text, options.withSchema(DeclaredSchema.NONE));
            Term term = select.from() == null ? Term.dual() : preparation.term(select.from());
            if (preparation.directives(select.directive(), term).husks()) {
                throw unsupported("#husks", 0);
            }
            Expression where = select.where() == null
                    ? null
                    : preparation.binder(List.of(term)).bind(select.where(), "WHERE");
            term = withStoredValues(term, where);
            LinkedHashMap<String, String> canonicalNames = new LinkedHashMap<>();
            String canonical = head(term);
            ConditionFilter condition = null;
            boolean ordersDatesByText = false;
            if (where != null) {
                requireDeterministic(where);
                // Older peers cannot parse a key in brackets.
                where = Binder.resolveKeys(where, text, arguments);
                Expression byTime =
                        new DateComparisons(part -> ConditionFilter.constant(part, text, arguments)).spelledOut(where);
                ordersDatesByText = isCanonical && !byTime.equals(where);
                where = isCanonical ? where : byTime;
                condition = new ConditionFilter(where, text, arguments, Compiler.forCanonicalText(text));
                if (condition.holdsAlways()) {
                    condition = null;
                } else {
                    String prefix = term.collection().startsWith("$v") ? "$w" : "$v";
                    canonical += " WHERE "
                            + Printer.print(where, term.collection(), new Printer.Canonical(canonicalNames, prefix));
                }
            }
            Value.Struct.Builder canonicalArguments = Value.Struct.builder();
            canonicalNames.forEach((given, name) -> canonicalArguments.put(name, arguments.get(given)));
            return new SubscriptionQuery(
                    term,
                    canonical,
                    canonicalArguments.build(),
                    condition,
                    ordersDatesByText,
                    where == null
                            ? Criteria.Alternatives.NONE
                            : Criteria.Alternatives.of(where, part -> ConditionFilter.constant(part, text, arguments)),
                    where == null ? FieldUse.NOTHING : FieldUse.of(0, List.of(where)),
                    warnings(parsed, term, select));
        }

        /** Keeps only the CRDT types of the definitions, because remote peers evaluate the condition with those. */
        private Term withStoredValues(Term term, @Nullable Expression where) {
            Typing typing = term.typing();
            if (typing.shape() == null) {
                return term;
            }
            if (where != null && Trees.any(where, node -> readsShapedField(node, typing))) {
                throw QueryException.at(
                        ErrorCode.QUERY_UNSUPPORTED,
                        "a subscription sees stored values, so its condition cannot read a field"
                                + " that it defines with LIST or with the type of a value",
                        text,
                        where.at());
            }
            Typing stored = new Typing(typing.declared(), typing.strict());
            return new Term(term.at(), term.collection(), term.system(), term.alias(), stored, term.hints());
        }

        private static boolean readsShapedField(Expression node, Typing typing) {
            FieldShape shape = node instanceof Expression.Field field
                    ? typing.shapeAt(Path.of(field.path().key(0)))
                    : null;
            return node instanceof Expression.WholeDocument || (shape != null && !shape.hasOnlyCrdtTypes());
        }

        private List<String> warnings(Parser.Parsed parsed, Term term, Command.Select select) {
            Command.Range range = select.range();
            List<String> warnings = new ArrayList<>(parsed.warnings());
            warnings.addAll(SubscriptionWarnings.of(text, options, select));
            if (term.system()) {
                warnings.add("a subscription to system:" + term.collection() + " has no effect");
            }
            if (!range.order().isEmpty() || range.limit() != null || range.offset() != null) {
                warnings.add(
                        "LIMIT, OFFSET and ORDER BY have no effect in a subscription: all matching documents are synced");
            }
            return warnings;
        }

        private void requireSubscribable(Command.Select select) {
            Command.Projection projection = select.projections().getFirst();
            if (select.projections().size() > 1 || !(projection instanceof Command.Projection.Everything)) {
                throw unsupported("A projection other than wildcard (*)", projection.at());
            }
            if (select.distinct()) {
                throw unsupported("DISTINCT", select.at());
            }
            if (select.grouping() != null) {
                throw unsupported("Grouping", select.grouping().at());
            }
            if (select.having() != null) {
                throw unsupported("Grouping", select.having().at());
            }
            if (!select.joins().isEmpty()) {
                throw unsupported("Joining", select.joins().getFirst().at());
            }
            if (select.from() != null) {
                for (Command.Hint hint : select.from().hints()) {
                    if (hint instanceof Command.Hint.Ids || hint instanceof Command.Hint.IdList) {
                        throw unsupported("USE IDS", hint.at());
                    }
                }
            }
            select.range().expressions().forEach(ignored -> Parser.rejectSubqueries(ignored, text));
            if (options.restrictSubscriptions() && !select.range().equals(Command.Range.ALL)) {
                throw unsupported(
                        "Limit or Order by; remove the clause, or let subscriptions ignore it with"
                                + " dql_restrict_subscriptions = false",
                        select.range().at());
            }
        }

        /**
         * Rejects functions that depend on the time, the replica or the release, because the sender and every relay
         * must reach the same result.
         */
        private void requireDeterministic(Expression where) {
            Trees.any(where, node -> {
                if (node instanceof Expression.Call call
                        && (Compiler.isVolatile(call)
                                || call.name().equalsIgnoreCase("siblings")
                                || call.name().equalsIgnoreCase("merge_state")
                                || call.name().equalsIgnoreCase("removed_edits")
                                || call.name().equalsIgnoreCase("conflicts")
                                || call.name().equalsIgnoreCase("field_types"))) {
                    throw unsupported(call.name() + "()", call.at());
                }
                if (node instanceof Expression.Call call && Functions.isAddition(call.name())) {
                    throw unsupported(
                            call.name() + "() in a subscription, permission or feed, because older peers cannot"
                                    + " evaluate it; use it in a query or an observer",
                            call.at());
                }
                return false;
            });
        }

        private static String head(Term term) {
            StringBuilder head = new StringBuilder(term.typing().strict() ? STRICT_HEAD : "");
            head.append("SELECT * FROM ");
            boolean typed = !term.typing().declared().isEmpty();
            head.append(typed ? "COLLECTION " : "").append(term.system() ? "system:" : "");
            Notation.name(head, term.collection());
            if (typed) {
                definitions(head, term.typing());
            }
            return head.toString();
        }

        /**
         * Writes the type definitions. Paths are sorted, so a map's children follow it, and each path is at most one
         * level deeper than the previous one.
         */
        private static void definitions(StringBuilder out, Typing typing) {
            int open = 0;
            for (Map.Entry<Path, FieldType> entry : typing.declared().entrySet()) {
                Path path = entry.getKey();
                if (path.depth() > open) {
                    out.append(" (");
                    open++;
                } else {
                    out.repeat(')', open - path.depth()).append(", ");
                    open = path.depth();
                }
                Notation.name(out, path.keys().getLast());
                out.append(' ').append(entry.getValue());
            }
            out.repeat(')', open);
        }

        private QueryException unsupported(String feature, int at) {
            return QueryException.at(QUERY_UNSUPPORTED, "Unsupported feature: " + feature, text, at);
        }
    }

    /** Returns the collection, without its namespace. */
    public String collection() {
        return term.collection();
    }

    /**
     * Returns whether the collection is a {@code system:} collection. Such a subscription is accepted, and selects
     * nothing.
     */
    public boolean isSystem() {
        return term.system();
    }

    /** Returns warnings about a rounded number, and about the parts of the query that have no effect. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns the typing that the rows given to {@link #matches} must have. */
    public Typing typing() {
        return term.typing();
    }

    /** Returns whether the query selects every document of the collection. */
    public boolean isUnfiltered() {
        return condition == null && !term.system();
    }

    @Override
    public boolean matches(Row row) {
        return !term.system() && (condition == null || condition.matches(row));
    }

    /**
     * Returns alternative lists of criteria. A selected document meets one criterion of each list. There are no lists
     * if the condition has no indexable form.
     */
    public List<List<Criterion>> criteria() {
        return criteria.forIndexing();
    }

    /** Returns the {@link #criteria} that read only the id, including lists that are too long for those. */
    @Override
    public List<List<Criterion>> idCriteria() {
        return criteria.onId();
    }

    /** Returns the only ids that the query can select, if its condition lists them as strings, and otherwise null. */
    public @Nullable List<DocumentId> pinnedIds() {
        for (List<Criterion> alternative : criteria()) {
            if (alternative.stream().allMatch(SubscriptionQuery::listsTextIds)) {
                return alternative.stream()
                        .flatMap(criterion -> ((Criterion.OneOf) criterion).values().stream())
                        .map(DocumentId::of)
                        .toList();
            }
        }
        return null;
    }

    private static boolean listsTextIds(Criterion criterion) {
        return criterion instanceof Criterion.OneOf(Path path, List<Value> values)
                && FieldUse.isOfId(path)
                && path.depth() == 1
                && values.stream().allMatch(DocumentId::isShortText);
    }

    /**
     * Returns whether {@link #selectIds} is likely to read an index or a range of ids, instead of the whole collection.
     */
    public boolean mayUse(IndexCatalogue indexes) {
        List<IndexShape> available = indexes.of(collection());
        Predicate<Path> isIndexed = path -> (FieldUse.isOfId(path) && path.depth() == 1)
                || available.stream()
                        .anyMatch(index -> index.keys().getFirst().path().equals(path));
        return criteria().stream()
                .anyMatch(
                        alternative -> alternative.stream().map(Criterion::path).allMatch(isIndexed));
    }

    /**
     * Runs the query as a statement, and returns the ids of at most {@code max} visible documents that it selects.
     * Returns null if the statement would select others, fails, or costs more than a few steps per document; {@link #matches} may succeed
     * even then.
     *
     * @param documentsMax the steps are granted for at most so many documents
     */
    public @Nullable List<DocumentId> selectIds(Source source, int max, long documentsMax) {
        if (ordersDatesByText) {
            return null;
        }
        String text = "SELECT _id" + canonicalText.substring(canonicalText.indexOf(" FROM "));
        StatementOptions options = typing().strict() ? StatementOptions.STRICT : StatementOptions.FLEXIBLE;
        Limits limits = new FilterLimits(STEPS_PER_DOCUMENT * Math.min(documentsMax, source.count(collection())));
        try (Result result = Statement.prepare(text, options).execute(source, arguments, limits)) {
            List<DocumentId> ids = new ArrayList<>();
            for (ResultRow row = result.next(); row != null && ids.size() < max; row = result.next()) {
                ids.add(DocumentId.of(row.value().get("_id")));
            }
            return ids;
        } catch (IbidException failed) {
            return null;
        }
    }

    /** Returns whether the condition reads more than the id, so that a document can enter and leave the query. */
    public boolean readsFields() {
        return read.whole() || !read.paths().stream().allMatch(FieldUse::isOfId);
    }

    /** Returns the top-level fields that the condition reads, without {@code _id}. */
    public SortedSet<String> fields() {
        SortedSet<String> fields = new TreeSet<>();
        for (Path path : read.paths()) {
            if (!FieldUse.isOfId(path)) {
                fields.add(path.key(0));
            }
        }
        return Collections.unmodifiableSortedSet(fields);
    }

    /**
     * Returns whether the query would have selected a deleted document. Returns false if the condition reads a field
     * whose last value is unknown.
     *
     * @param last the last values of some top-level fields
     */
    public boolean matchesDeleted(DocumentId id, Value.Struct last) {
        if (read.whole() || fields().stream().anyMatch(name -> last.get(name) instanceof Value.Missing)) {
            return false;
        }
        return matches(deletedRow(id, last, typing()));
    }

    /** Returns the row that conditions see for a deleted document. */
    public static Row deletedRow(DocumentId id, Value.Struct last, Typing typing) {
        Value.Struct.Builder known = Value.Struct.builder().put("_id", id.value());
        for (int i = 0; i < last.size(); i++) {
            known.put(last.name(i), last.value(i));
        }
        return StructRow.of(known.build(), typing);
    }

    public String canonicalText() {
        return canonicalText;
    }

    /** Returns the canonical text without its condition. */
    public String unfilteredText() {
        return Builder.head(term);
    }

    /** Returns the size of the canonical text and the arguments, as they are sent to remote peers. */
    public int sizeBytes() {
        return sizeBytes;
    }

    /** Returns the SHA-256 of the canonical text and the arguments. */
    public Value digest() {
        Value.Binary known = digest;
        if (known == null) {
            known = new Value.Binary(Sha256.digest()
                    .digest(new ByteWriter()
                            .text(canonicalText)
                            .bytes(canonicalArguments)
                            .toByteArray()));
            digest = known;
        }
        return known;
    }

    /**
     * Returns a readable name that identifies the query: the canonical text, followed by the arguments if there are
     * any.
     */
    public String name() {
        return arguments.isEmpty() ? canonicalText : canonicalText + " " + Json.write(arguments);
    }

    /** Returns exactly the arguments that the canonical text refers to. */
    public Value.Struct arguments() {
        return arguments;
    }

    /** Returns the {@link #arguments} as JSON. It is computed once, because tokens and tables are sorted by it. */
    public String argumentsJson() {
        String known = argumentsJson;
        if (known == null) {
            known = Json.write(arguments);
            argumentsJson = known;
        }
        return known;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SubscriptionQuery that
                && canonicalText.equals(that.canonicalText)
                && Arrays.equals(canonicalArguments, that.canonicalArguments);
    }

    @Override
    public int hashCode() {
        return canonicalText.hashCode() * 31 + Arrays.hashCode(canonicalArguments);
    }

    @Override
    public String toString() {
        return canonicalText;
    }
}
