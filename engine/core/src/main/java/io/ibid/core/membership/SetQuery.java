package io.ibid.core.membership;

import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.ColumnQuery.Operand;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One set's query for one login, and how its result depends on earlier sets and on the time. Immutable. */
final class SetQuery {
    private static final int SORT_KEY_BYTES = 128;

    /** A document with a larger time is polled, so that no reference holds a large value. */
    private static final int TIME_BYTES = 256;

    private static final Value WITHOUT_ZONE =
            Value.of("its date has no time zone, so it does not compare with the clock; use date_cast with a format");

    /** A test whose outcome can change although the document does not. */
    sealed interface Dependency {}

    /** {@code key IN :set}, or any other use of the set if the key is null. */
    record OnSet(String set, @Nullable Operand key) implements Dependency {}

    /** A comparison of a key that reads only the document with a bound that reads only the time. */
    record OnTime(Operand key, Operand bound) implements Dependency {}

    private final SetDefinition definition;
    private final String text;
    private final int uses;
    private final ColumnQuery compiled;
    private final SeniorityRule seniority;
    private final List<Dependency> dependencies = new ArrayList<>();

    /** Whether the query reads the time in a way that no {@link OnTime} describes. */
    private final boolean isPolled;

    /** @param arguments has an empty array for each set */
    SetQuery(PermissionsTemplate template, SetDefinition definition, Value.Struct arguments) {
        this.definition = definition;
        this.text = template.queryOf(definition);
        this.uses = template.uses(definition);
        this.compiled = new ColumnQuery(text, arguments);
        this.seniority = new SeniorityRule(compiled);
        addSetsOf(compiled.where());
        this.isPolled = !tryAddTimesOf(compiled.where()) || compiled.selectsByClock();
    }

    /** Returns whether two versions of a document differ in what is read. */
    static boolean differIn(FieldUse read, Row a, Row b) {
        return read.whole()
                ? !a.document().equals(b.document())
                : read.paths().stream()
                        .anyMatch(path -> !Navigation.field(a, path).equals(Navigation.field(b, path)));
    }

    /** Returns false only if the query does not use {@code :now}. */
    boolean mayReadLoginTime() {
        return text.contains(SetDefinition.NOW);
    }

    static boolean isConnective(Expression node) {
        return node instanceof Expression.And || node instanceof Expression.Or || node instanceof Expression.Not;
    }

    private void addSetsOf(Expression node) {
        if (isConnective(node)) {
            Trees.forEachChild(node, this::addSetsOf);
            return;
        }
        for (String set : compiled.setsIn(node)) {
            Operand key = node instanceof Expression.InArray in && !compiled.readsClock(in)
                    ? compiled.operand(in.operand())
                    : null;
            dependencies.add(new OnSet(set, key));
        }
    }

    private boolean tryAddTimesOf(Expression node) {
        return !compiled.readsClock(node)
                || switch (node) {
                    case Expression.And and -> and.operands().stream().allMatch(this::tryAddTimesOf);
                    case Expression.Or or -> or.operands().stream().allMatch(this::tryAddTimesOf);
                    case Expression.Not not -> tryAddTimesOf(not.operand());
                    case Expression.Operation test ->
                        test.operator().isComparison() && tryAddComparison(test.left(), test.right());
                    case Expression.Between test ->
                        tryAddComparison(test.operand(), test.low()) && tryAddComparison(test.operand(), test.high());
                    default -> false;
                };
    }

    private boolean tryAddComparison(Expression left, Expression right) {
        boolean isLeftTime = compiled.readsClock(left);
        if (isLeftTime == compiled.readsClock(right)) {
            return !isLeftTime;
        }
        Operand bound = compiled.operand(isLeftTime ? left : right);
        return bound.read().equals(FieldUse.NOTHING)
                && dependencies.add(new OnTime(compiled.operand(isLeftTime ? right : left), bound));
    }

    /**
     * Returns what a document means to the set.
     *
     * @param bound the query with the present sets and time
     * @param row null if the document is absent or a husk
     * @param onGiven gets each value that the document gives, once
     */
    SortedSet<SetReference> referencesOf(ColumnQuery bound, @Nullable Row row, Consumer<GivenValue> onGiven) {
        SortedSet<SetReference> references = new TreeSet<>(SetReference.ORDER);
        if (row == null || !bound.mayMatch(row)) {
            return references;
        }
        addDependencies(bound, row, references);
        if (!bound.matches(row)) {
            return references;
        }
        byte[] keys = bound.sortKey(row, SORT_KEY_BYTES);
        Value.Binary sortKey = keys.length == 0 ? SetReference.UNSORTED : new Value.Binary(keys);
        String skipped = null;
        for (GivenValue given : GivenValue.of(bound.column(row), definition.flattens())) {
            String problem = given.problem();
            if (problem != null) {
                skipped = problem;
            } else if (references.add(new SetReference(SetReference.GIVES, given.value(), sortKey, row.documentId()))) {
                onGiven.accept(given);
            }
        }
        if (skipped != null) {
            references.add(new SetReference(SetReference.SKIPPED, Value.of(skipped), row.documentId()));
        }
        return references;
    }

    private void addDependencies(ColumnQuery bound, Row row, SortedSet<SetReference> references) {
        boolean needsPolling = isPolled;
        for (int role = 0; role < dependencies.size(); role++) {
            Value tested = Value.MISSING;
            if (dependencies.get(role) instanceof OnSet on) {
                Value key = on.key == null ? Value.TRUE : bound.evaluate(on.key, row);
                tested = on.key == null || bound.valuesOf(on.set).contains(key) ? key : Value.MISSING;
            } else if (!isPolled && dependencies.get(role) instanceof OnTime on) {
                Value key = bound.evaluate(on.key, row);
                needsPolling |= Sizes.of(key) > TIME_BYTES;
                tested = needsPolling ? Value.MISSING : key;
                if (DateOrder.isZoned(tested)) {
                    references.add(new SetReference(role, DateOrder.instantOf(tested), row.documentId()));
                } else if (key instanceof Value.Text && DateOrder.lacksZoneFor(bound.evaluate(on.bound, row), key)) {
                    references.add(new SetReference(SetReference.SKIPPED, WITHOUT_ZONE, row.documentId()));
                }
            }
            if (!Truth.isAbsent(tested)) {
                references.add(new SetReference(role, tested, row.documentId()));
            }
        }
        if (needsPolling) {
            references.add(new SetReference(SetReference.POLLED, Value.TRUE, row.documentId()));
        }
    }

    String name() {
        return definition.name();
    }

    String text() {
        return text;
    }

    /** Returns how often the rules name the set. */
    int uses() {
        return uses;
    }

    /** Returns the query with empty sets. */
    ColumnQuery compiled() {
        return compiled;
    }

    SeniorityRule seniority() {
        return seniority;
    }

    List<Dependency> dependencies() {
        return dependencies;
    }
}
