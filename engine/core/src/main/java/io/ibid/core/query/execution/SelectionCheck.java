package io.ibid.core.query.execution;

import io.ibid.core.error.NearestName;
import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.NullTests;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.preparation.SelectionRisks;
import io.ibid.core.query.preparation.SelectionRisks.Exclusion;
import io.ibid.core.query.preparation.SelectionRisks.RiskyField;
import io.ibid.core.query.preparation.WriteCheck;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Printer;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a mutation, which fails at a row that one of its {@link SelectionRisks} has selected by mistake. So a
 * mutation that selects nothing never fails here. The check reads the statement's source, and so reveals nothing that
 * the caller may not read. Confined to one execution.
 */
final class SelectionCheck implements Cursor {
    private final Cursor rows;
    private final Execution execution;
    private final Scope scope;
    private final Program program;
    private final SelectionRisks risks;
    private final Source source;
    private final Term selected;

    /**
     * The risks that no document has disproved yet. A mutation changes only rows that have passed this check, so its own
     * writes remove no evidence.
     */
    private final List<RiskyField> fields;

    private final List<Exclusion> exclusions;
    private boolean isFirstRow = true;

    /** @param source the documents that the caller sees */
    SelectionCheck(Cursor rows, Execution execution, Program program, Source source) {
        this.rows = rows;
        this.execution = execution;
        this.scope = execution.scope;
        this.program = program;
        this.risks = program.risks();
        this.source = source;
        this.selected = program.selections().getFirst().access().term();
        this.fields = new ArrayList<>(risks.fields());
        this.exclusions = new ArrayList<>(risks.exclusions());
    }

    @Override
    public boolean next() {
        if (!rows.next()) {
            return false;
        }
        boolean readsFields = risks.condition() != null
                || !fields.isEmpty()
                || !exclusions.isEmpty()
                || !risks.quotedNames().isEmpty();
        Row row = readsFields ? fetchCurrent() : execution.current();
        requireSameAsInSql(row);
        risks.quotedNames().forEach(quoted -> requireNoField(quoted, row));
        if (isFirstRow) {
            // "Insert what is not there yet" begins with an empty collection.
            risks.negated()
                    .forEach(program instanceof Program.Insert ? this::requireNoSlip : this::requireKnownAndHeld);
            risks.assignedFrom().forEach(this::requireNoSlip);
            isFirstRow = false;
        }
        fields.removeIf(field -> isSpeltRight(field, row));
        exclusions.removeIf(exclusion -> hasRightType(exclusion, row));
        return true;
    }

    @Override
    public void close() {
        rows.close();
    }

    /**
     * Puts the current row's document, or the husk that a removal has selected, into the scope. An index may have
     * decided the condition without reading it.
     */
    private Row fetchCurrent() {
        Row row = execution.current();
        Row document = selected.system()
                ? null
                : source.withHusks().find(selected.collection(), row.documentId(), selected.typing());
        if (document != null) {
            scope.rows[0] = document;
        }
        return execution.current();
    }

    private void requireSameAsInSql(Row row) {
        NullTests condition = risks.condition();
        if (condition != null
                && !Truth.isTrue(scope.evaluateSilently(condition.asInSql()))
                && (selected.system() || stored(row) != null)) {
            throw missingIsNotNull(condition, "selects", row);
        }
        for (SelectionRisks.Operand operand : risks.operands()) {
            Value written = scope.evaluateSilently(operand.written());
            if (!written.equals(scope.evaluateSilently(operand.tests().asInSql()))) {
                throw missingIsNotNull(operand.tests(), "decides the new value in", row);
            }
        }
    }

    private RuntimeException missingIsNotNull(NullTests tests, String effect, Row row) {
        String operand = tests.first() instanceof Expression.Names path
                ? new Path(path.names()).toString()
                : Printer.print(tests.first());
        return execution.error(
                "a missing field is not NULL, and only that " + effect + " the document " + Json.write(row.id())
                        + "; write " + operand + " IS NOT NULL AND " + operand + " IS NOT MISSING, or " + operand
                        + " IS NULL OR " + operand + " IS MISSING",
                tests.first().at());
    }

    private void requireKnownAndHeld(Term term) {
        if (term.system()) {
            return;
        }
        String name = term.collection();
        boolean isSynced = !(program instanceof Program.Remove remove && remove.evict());
        if (isSynced && !source.readsAll(name)) {
            throw notHeld(term, "the caller may not read all of them", "with a credential that may");
        }
        UnknownCollection unknown = UnknownCollection.find(term, source, scope.limits.peer());
        // An app may evict orphans before the first parent has arrived.
        if (unknown != null && (isSynced || !unknown.nearest().isEmpty())) {
            throw execution.error(unknown.message(), term.at());
        }
        if (isSynced && !scope.limits.peer().holdsAll(name)) {
            throw notHeld(
                    term,
                    "this device may not hold all of them",
                    "at the server, or after SELECT * FROM " + Path.of(name) + " has synced as a subscription");
        }
    }

    private void requireNoSlip(Term term) {
        UnknownCollection unknown = term.system() ? null : UnknownCollection.find(term, source, scope.limits.peer());
        if (unknown != null && unknown.isSlip()) {
            throw execution.error(unknown.message(), term.at());
        }
    }

    private RuntimeException notHeld(Term term, String cause, String place) {
        return execution.error(
                "the statement acts on the absence of documents of " + term.collection() + ", but " + cause
                        + ". Run it " + place + ". EVICT removes orphans from this device only",
                term.at());
    }

    /** Returns whether the question is settled, and fails if the field is misspelt. */
    private boolean isSpeltRight(RiskyField field, Row row) {
        Path path = field.path();
        boolean isOfRow = field.term().equals(selected);
        if (isOfRow && has(row, path)) {
            return true;
        }
        // An optional field may be absent everywhere, so only a similar name in a selected row justifies a scan.
        if (isOfRow && !field.isLink() && similarName(stored(row), path).isEmpty()) {
            return false;
        }
        String[] similar = {""};
        boolean occurs = anyDocument(field.term(), document -> {
            similar[0] = similar[0].isEmpty() ? similarName(document, path) : similar[0];
            return has(document, path);
        });
        String collection = field.term().collection();
        boolean mustOccur = field.isLink() && !(program instanceof Program.Insert) && source.count(collection) > 0;
        if (occurs || (similar[0].isEmpty() && !mustOccur)) {
            return true;
        }
        throw execution.error(
                "no document of " + collection + " has the field " + path
                        + (similar[0].isEmpty() ? "." : ", did you mean " + similar[0] + "?")
                        + " If the name is right, declare it, as in COLLECTION " + Path.of(collection) + " ("
                        + Path.of(path.key(0)) + (path.depth() == 1 ? " REGISTER)" : " MAP)"),
                field.at());
    }

    private static boolean has(Row document, Path path) {
        return !Truth.isMissing(Navigation.field(document, path));
    }

    /** Returns the name that a document has in place of the first key that it lacks, or an empty string. */
    private static String similarName(@Nullable Row document, Path path) {
        Value value = document == null ? Value.MISSING : document.document();
        for (int depth = 0; depth < path.depth() && value instanceof Value.Struct object; depth++) {
            value = object.get(path.key(depth));
            for (int i = 0; Truth.isMissing(value) && i < object.size(); i++) {
                if (NearestName.isSlip(path.key(depth), object.name(i))) {
                    return object.name(i);
                }
            }
        }
        return "";
    }

    /** Returns whether the question is settled, and fails if no document has a value of the arguments' type. */
    private boolean hasRightType(Exclusion exclusion, Row row) {
        RiskyField field = exclusion.field();
        List<Value> values = presentElements(exclusion.values());
        Term term = field.term();
        if (values.isEmpty() || term.system()) {
            return true;
        }
        // Scalars of several types may be meant, but an array or an object among them is not.
        Value sample = values.stream()
                .filter(value -> value instanceof Value.Array || value instanceof Value.Struct)
                .findFirst()
                .orElse(null);
        List<Value> doubted = sample == null ? values : List.of(sample);
        Predicate<Row> isComparable = document -> {
            Value stored = Navigation.field(document, field.path());
            return doubted.stream().anyMatch(value -> isOfOneType(stored, value));
        };
        Value[] shown = {term.equals(selected) ? Navigation.field(row, field.path()) : Value.MISSING};
        if (term.equals(selected) && Truth.isAbsent(shown[0])) {
            return false;
        }
        boolean occurs = (term.equals(selected) && isComparable.test(row))
                || anyDocument(term, document -> {
                    shown[0] = Truth.isAbsent(shown[0]) ? Navigation.field(document, field.path()) : shown[0];
                    return isComparable.test(document);
                });
        if (occurs || Truth.isAbsent(shown[0])) {
            return true;
        }
        throw execution.error(
                "no " + field.path() + " in " + term.collection() + " has the type of "
                        + WriteCheck.shown(doubted.getFirst()) + ", so this list excludes nothing; pass values such as "
                        + WriteCheck.shown(shown[0])
                        + (sample instanceof Value.Array ? ", or write the array after IN without parentheses" : ""),
                exclusion.values().at());
    }

    /** Objects that share no name count as different types, such as a composite id and the document that has it. */
    private static boolean isOfOneType(Value stored, Value given) {
        if (stored instanceof Value.Struct one && given instanceof Value.Struct other) {
            for (int i = 0; i < one.size(); i++) {
                if (!Truth.isMissing(other.get(one.name(i)))) {
                    return true;
                }
            }
            return one.isEmpty() || other.isEmpty();
        }
        return Comparison.order(stored, given) != Comparison.NONE;
    }

    private List<Value> presentElements(Compiled array) {
        return scope.evaluateSilently(array) instanceof Value.Array(List<Value> elements)
                ? elements.stream().filter(value -> !Truth.isAbsent(value)).toList()
                : List.of();
    }

    private void requireNoField(RiskyField quoted, Row row) {
        Path path = quoted.path();
        Term term = quoted.term();
        if (term.equals(selected)
                ? has(row, path)
                : isFirstRow && !term.system() && anyDocument(term, document -> has(document, path))) {
            throw execution.error(
                    "quotes make a string, so this condition does not test the field " + path
                            + "; write the name without quotes, or in backticks",
                    quoted.at());
        }
    }

    /** Returns the whole document of a selected row, or null if it is a husk that the caller does not see. */
    private @Nullable Row stored(Row row) {
        return source.find(selected.collection(), row.documentId(), Typing.FLEXIBLE);
    }

    /** Scans without the term's typing, because a field that strict mode hides still belongs to its document. */
    private boolean anyDocument(Term term, Predicate<Row> test) {
        try (Rows documents = source.scan(term.collection(), Typing.FLEXIBLE)) {
            return documents.next(document -> {
                        scope.limits.check();
                        return test.test(document);
                    })
                    != null;
        }
    }
}
