package io.ibid.core.query.expression;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.MisfitListener;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.function.ElementIndex;
import io.ibid.core.query.function.ElementNotes;
import io.ibid.core.query.function.Invocation;
import io.ibid.core.query.schema.Misfit;
import io.ibid.core.search.SearchMatcher;
import io.ibid.core.search.SearchQuery;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of an execution: the current rows, and everything else that expressions read. The cursors of a plan advance
 * it. Expressions only read it, except that loops set their variables. Confined to one execution.
 */
public final class Scope implements Invocation, MisfitListener {

    private static final Value[] NONE = new Value[0];
    private static final int SEARCH_QUERIES_MAX = 64;

    /** The work on a shorter string is no more than that on a row, for which the limits are checked anyway. */
    private static final int SHORT_TEXT_CHARS = 256;

    /** The steps that are assumed for the nested values of an array or an object, since counting them costs as much. */
    private static final int CONTAINER_STEPS = 4_096;

    /** The current row of each FROM term; null for the unmatched side of an outer join. */
    public final @Nullable Row[] rows;

    final Value[] parameters;
    final Value[] variables;
    final @Nullable Object[] caches;
    public final Limits limits;
    final boolean countsValues;
    private final boolean metersDecoding;
    private @Nullable Memory memory;
    private @Nullable Warnings warnings;

    /** By FROM term; null until a large field is read. */
    private @Nullable LargeFields @Nullable [] largeFields;

    private int buildingDepth;
    private long buildingBytes;

    /** The offset in the statement of the function call that is running. */
    int callAt;

    /** The function call that is running. */
    @Nullable
    FunctionCall call;

    /**
     * The parse budgets, by {@link #callAt}. One expression can hold the results of thousands of calls, so each call
     * site is charged for its last result.
     */
    private @Nullable Map<Integer, ParseBudget> parsed;

    /** The recent search queries. Their number is bounded, because each document may supply its own. */
    private @Nullable Map<String, SearchMatcher> searches;

    private @Nullable CodePoints codePoints;
    private String countedText = "";
    private int codePointCount;

    /** Null unless an UPDATE is computing what it assigns. Its WHERE and RETURNING evaluate as in a SELECT. */
    public @Nullable ElementNotes elementNotes;

    /** The edits that an APPLY CHANGES could not apply to the document that its RETURNING reads. */
    public Value.Array unsaved = Value.Array.EMPTY;

    /** Null unless a mutation writes the values that are computed. */
    public @Nullable Omissions omissions;

    /** Whether the execution is that of a mutation, which must not act on a part of a search query. */
    public boolean isMutating;

    /** The latest operand that a function or an operator could not use, as a clause for a message. */
    @Nullable
    String lastMisuse;

    /** The keys of the current group, if the statement groups. */
    public Value[] groupKeys = NONE;

    public Value[] aggregates = NONE;

    public SubqueryValues subqueries = SubqueryValues.NONE;

    /** In the scope of a subquery, the arguments of its current run. */
    public List<Value> outerValues = List.of();

    /** The current result row, once a projection has computed it. */
    @Nullable
    public ResultRow output;

    public Scope(Layout layout, Value[] parameters, Limits limits) {
        this(layout, parameters, limits, new Object[layout.caches()]);
    }

    /**
     * @param caches may be shared by scopes with the same parameters, also between threads: its entries are immutable
     */
    public Scope(Layout layout, Value[] parameters, Limits limits, @Nullable Object[] caches) {
        rows = new Row[layout.terms()];
        variables = layout.variables() == 0 ? NONE : new Value[layout.variables()];
        Arrays.fill(variables, Value.MISSING);
        this.caches = caches;
        this.parameters = parameters;
        this.limits = limits;
        this.countsValues = limits.countsValues();
        this.metersDecoding = limits.metersDecoding();
    }

    /** Returns the scope of a subquery. It has its own rows, variables and memory account, and shares all else. */
    public Scope nested(int terms) {
        Scope nested = new Scope(new Layout(terms, variables.length, caches.length), parameters, limits, caches);
        nested.warnings = warnings();
        nested.subqueries = subqueries;
        nested.unsaved = unsaved;
        nested.isMutating = isMutating;
        return nested;
    }

    /** Returns a scope of one term with the same parameters, for reads whose warnings are not the statement's. */
    public Scope silent() {
        return new Scope(new Layout(1, variables.length, caches.length), parameters, limits, caches);
    }

    /** Evaluates an expression on the current rows, and drops its warnings. */
    public Value evaluateSilently(Compiled expression) {
        Warnings kept = warnings;
        warnings = null;
        try {
            return expression.evaluate(this);
        } finally {
            warnings = kept;
            clearLargeFields(); // the next read must report their misfits
        }
    }

    /** Returns a value that an expression is about to use, and reports that work to the limits. */
    Value visit(Value value) {
        if (value instanceof Value.Text(String text)) {
            if (text.length() > SHORT_TEXT_CHARS) {
                limits.spend(text.length());
            }
        } else if (value instanceof Value.Array(List<Value> elements)) {
            limits.spend(CONTAINER_STEPS + (long) elements.size());
        } else if (value instanceof Value.Struct struct) {
            limits.spend(CONTAINER_STEPS + (long) struct.size());
        } else if (value instanceof Value.Binary binary) {
            limits.spend(binary.bytes().length);
        }
        return value;
    }

    /** Returns the memory account. It is created on demand, because most executions keep no rows. */
    public Memory memory() {
        if (memory == null) {
            memory = new Memory(limits);
        }
        return memory;
    }

    public Warnings warnings() {
        if (warnings == null) {
            warnings = new Warnings();
        }
        return warnings;
    }

    /** Returns false if there is no warning, without creating the list of warnings. */
    public boolean hasWarnings() {
        return warnings != null && !warnings.isEmpty();
    }

    /** Returns the current row of a term to a caller that reads all of its fields, and warns about its misfits. */
    public @Nullable Row wholeRow(int term) {
        Row row = rows[term];
        if (row != null) {
            row.reportMisfits(this);
        }
        return row;
    }

    /**
     * Returns a field of a term's current row.
     *
     * @param uncountedBytes see {@link LargeFields#uncountedBytes}
     */
    Value field(int term, Path path, int uncountedBytes) {
        Row row = rows[term];
        if (row == null) {
            return Value.MISSING;
        }
        long bytes = metersDecoding ? row.decodedBytes(path, uncountedBytes) : 0;
        return bytes == 0
                ? row.field(path, this)
                : largeFields(term).read(row, path, bytes, () -> row.field(path, this));
    }

    /** Returns a term's current document, or MISSING, and warns about its misfits. */
    public Value document(int term) {
        return document(term, LargeFields.UNCOUNTED_BYTES);
    }

    Value document(int term, int uncountedBytes) {
        Row row = wholeRow(term);
        if (row == null) {
            return Value.MISSING;
        }
        long bytes = metersDecoding ? row.decodedBytes(Path.ROOT, uncountedBytes) : 0;
        return bytes == 0 ? row.document() : largeFields(term).read(row, Path.ROOT, bytes, row::document);
    }

    /** Returns how much memory a read must reserve, which is 0 for a small field. */
    long countedBytes(Row row, Path path, int uncountedBytes) {
        return countsValues ? row.decodedBytes(path, uncountedBytes) : 0;
    }

    private LargeFields largeFields(int term) {
        if (largeFields == null) {
            largeFields = new LargeFields[rows.length];
        }
        LargeFields fields = largeFields[term];
        if (fields == null) {
            fields = new LargeFields(memory(), limits);
            largeFields[term] = fields;
        }
        return fields;
    }

    private void clearLargeFields() {
        for (int i = 0; largeFields != null && i < largeFields.length; i++) {
            LargeFields fields = largeFields[i];
            if (fields != null) {
                fields.clear();
            }
        }
    }

    @Override
    public void hidden(Row document, Misfit misfit) {
        warnings().addOnce(Warning.about(document, misfit.warning()));
    }

    /** Returns whether a result may show a document, and warns if a violation of its schema forbids that. */
    public boolean admits(Row document, @Nullable Misfit violation) {
        if (violation != null) {
            hidden(document, violation.withConsequence("the document is left out"));
        }
        return violation == null;
    }

    /** Releases all memory. */
    public void releaseMemory() {
        if (memory != null) {
            memory.releaseAll();
        }
        parsed = null;
        largeFields = null;
    }

    /**
     * Begins accounting for the values that a comprehension builds. The values of an inner comprehension count until
     * the outermost one is done. Otherwise a few nested loops could fill any memory, or double a value at each level.
     */
    void beginBuilding() {
        buildingDepth++;
    }

    void growBuilding(long bytes) {
        buildingBytes += bytes;
        memory().grow(bytes, "a comprehension", "iterate over fewer elements");
    }

    /**
     * Returns the value, after checking that it would fit into the statement's memory if none of its parts were shared.
     * A literal may hold one value twice, and the next literal that one twice. Such a value takes little space, but
     * writing or comparing it visits all of it.
     */
    Value fitting(Value literal) {
        long bytes = Sizes.of(literal);
        if (QueryThreshold.UNCOUNTED_LITERAL_BYTES.isExceededBy(bytes)) {
            String what = buildingDepth > 0 ? "a comprehension" : "an array or object in an expression";
            memory().grow(bytes, what, "make it smaller");
            memory().shrink(bytes);
        }
        return literal;
    }

    void endBuilding() {
        if (--buildingDepth == 0 && buildingBytes > 0) {
            memory().shrink(buildingBytes);
            buildingBytes = 0;
        }
    }

    /** The numbers of FROM terms, variables and caches that a statement's expressions refer to. */
    public record Layout(int terms, int variables, int caches) {}

    @Override
    public long nowMs() {
        return limits.nowMs();
    }

    @Override
    public Limits limits() {
        return limits;
    }

    @Override
    public Value request() {
        Limits.Origin origin = limits.origin();
        return Value.Struct.builder()
                .put("app_id", Value.of(origin.databaseId()))
                .put("database_id", Value.of(origin.databaseId()))
                .put("request_id", origin.requestId().isEmpty() ? Value.MISSING : Value.of(origin.requestId()))
                .put("start_time", Value.of(Instant.ofEpochMilli(limits.nowMs()).toString()))
                .build();
    }

    @Override
    public ParseBudget parseBudget() {
        if (parsed == null) {
            parsed = new TreeMap<>();
        }
        ParseBudget budget = parsed.computeIfAbsent(callAt, at -> memory().newParseBudget());
        budget.close();
        return budget;
    }

    @Override
    public @Nullable ElementIndex constantIndex(int argument, Value.Array array) {
        return call == null ? null : call.constantIndex(argument, array, this);
    }

    private record CodePoints(String characters, BitSet set) {}

    @Override
    public BitSet codePointsOf(String characters) {
        CodePoints last = codePoints;
        if (last == null || !last.characters.equals(characters)) {
            last = new CodePoints(characters, new BitSet());
            characters.codePoints().forEach(last.set::set);
            codePoints = last;
        }
        return last.set;
    }

    @Override
    public int codePointCount(String text) {
        if (!text.equals(countedText)) {
            codePointCount = text.codePointCount(0, text.length());
        }
        countedText = text;
        return codePointCount;
    }

    @Override
    public SearchMatcher searchMatcher(String query) {
        SearchMatcher matcher = searches == null ? null : searches.get(query);
        if (matcher != null) {
            return matcher;
        }
        if (searches == null || searches.size() == SEARCH_QUERIES_MAX) {
            searches = new LinkedHashMap<>();
        }
        SearchQuery search = SearchQuery.parse(query);
        for (String ignored : search.warnings()) {
            if (isMutating) {
                throw new IbidException(
                        ErrorCode.QUERY_EVALUATION,
                        ignored + ", so this mutation would choose other documents. Divide the search query");
            }
            warnings().add(ignored);
        }
        matcher = new SearchMatcher(search, limits::check);
        searches.put(query, matcher);
        return matcher;
    }

    @Override
    public @Nullable ElementNotes elementNotes() {
        return elementNotes;
    }

    @Override
    public Value wrongType(String function) {
        return misused(function + " got a value of the wrong type and returned MISSING");
    }

    @Override
    public Value zonelessDate(String function) {
        return misused(function + " got a date without a time zone and returned MISSING");
    }

    /** Returns the result of arithmetic on operands that are neither NULL nor MISSING. */
    Value calculated(Value result) {
        if (result instanceof Value.Missing) {
            lastMisuse = "an arithmetic operator got a value of the wrong type and returned MISSING";
        }
        return result;
    }

    private Value misused(String misuse) {
        lastMisuse = misuse;
        warnings().count(misuse);
        return Value.MISSING;
    }
}
