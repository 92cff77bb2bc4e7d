package io.ibid.core.query.preparation;

import io.ibid.core.query.access.Selection;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement as it is run: bound, compiled, planned. Immutable. */
public sealed interface Program {
    /** Returns the inner program of EXPLAIN or ADVISE, and otherwise this one. */
    default Program inner() {
        return switch (this) {
            case Explain explain -> explain.shown.inner();
            case Advise advise -> advise.advised;
            default -> this;
        };
    }

    /** Returns the selections whose rows are read. */
    default List<Selection> selections() {
        return switch (inner()) {
            case Select select -> List.of(select.selection());
            case Insert insert ->
                insert.select() == null ? List.of() : List.of(insert.select().selection());
            case Update update -> List.of(update.rows());
            case Remove remove -> List.of(remove.rows());
            default -> List.of();
        };
    }

    /** Returns the collection that is written, or null for a program that writes none. */
    default @Nullable Term target() {
        return switch (this) {
            case Insert insert -> insert.target;
            case Update update -> update.target;
            case Remove remove -> remove.target;
            default -> null;
        };
    }

    /** Returns the risks of a mutation's rows. */
    default SelectionRisks risks() {
        return SelectionRisks.NONE;
    }

    record Select(Selection selection) implements Program {}

    /** INSERT. The documents come from the select if there is one, and otherwise from the list. */
    record Insert(
            Term target,
            Typing typing,
            @Nullable WriteCheck check,
            List<Compiled> documents,
            @Nullable Select select,
            SelectionRisks risks,
            Target.Conflict policy,
            boolean initial,
            @Nullable Plan returning)
            implements Program {}

    record Update(
            Term target,
            Typing typing,
            @Nullable WriteCheck check,
            Selection rows,
            SelectionRisks risks,
            @Nullable Copies copies,
            List<Change> changes,
            @Nullable Plan returning)
            implements Program {
        public boolean hasKeyParameters() {
            for (Change change : changes) {
                if (change.path().hasParameters()) {
                    return true;
                }
            }
            return false;
        }
    }

    /** The operands of APPLY CHANGES. */
    record Copies(int at, Compiled read, Compiled edited) {}

    /**
     * One assignment.
     *
     * @param operand null where the kind has none
     * @param origins null unless a SET under a schema has an operand of several parts
     */
    record Change(
            int at,
            ChangeKind kind,
            PathTemplate path,
            @Nullable Compiled operand,
            @Nullable ValueOrigins origins) {
        Change(int at, ChangeKind kind, PathTemplate path, @Nullable Compiled operand) {
            this(at, kind, path, operand, null);
        }
    }

    enum ChangeKind {
        SET,
        UNSET,
        INCREMENT,
        RESTART,
        PN_INCREMENT,
        DEFAULT
    }

    /** DELETE or EVICT. */
    record Remove(
            Term target,
            boolean evict,
            boolean discardsCarried,
            Selection rows,
            SelectionRisks risks,
            @Nullable Plan returning)
            implements Program {}

    /** {@code ALTER SYSTEM SET}; the value is null for DEFAULT. */
    record SetParameter(int at, String name, @Nullable Compiled value) implements Program {}

    /** {@code ALTER SYSTEM RESET}; the name is null for ALL. */
    record ResetParameter(int at, @Nullable String name) implements Program {}

    /**
     * {@code EXECUTE FUNCTION system_request_support_bundle(options)}; the options are null when there is no argument.
     */
    record RequestSupportBundle(int at, @Nullable Compiled options) implements Program {
        public static final String NAME = "system_request_support_bundle";
    }

    /** EXPLAIN. */
    record Explain(Program shown) implements Program {}

    /** ADVISE, with the inner program and its text. {@code provision} means AND PROVISION. */
    record Advise(Program advised, String innerText, boolean provision) implements Program {}

    /** CREATE INDEX. {@code lenient} means IF NOT EXISTS. */
    record CreateIndex(
            int at, String collection, String name, List<IndexShape.Key> keys, IndexShape.Kind kind, boolean lenient)
            implements Program {}

    /** DROP INDEX. {@code lenient} means IF EXISTS. */
    record DropIndex(int at, String collection, String name, boolean lenient) implements Program {}

    /** SHOW; the name is null for ALL. */
    record Show(int at, @Nullable String name, Command.@Nullable ShowPattern pattern) implements Program {}
}
