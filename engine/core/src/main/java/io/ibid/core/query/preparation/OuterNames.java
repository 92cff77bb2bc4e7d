package io.ibid.core.query.preparation;

import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The names that one subquery reads from the statements around it. Each becomes an argument of the subquery. */
final class OuterNames {
    private final Binder enclosing;
    private final boolean hasFrom;
    private final Map<Path, Integer> slots = new LinkedHashMap<>();
    private final List<Expression> arguments = new ArrayList<>();
    private final List<Expression.Names> unqualified = new ArrayList<>();

    /** @param hasFrom false for a subquery without FROM, which has no fields of its own */
    OuterNames(Binder enclosing, boolean hasFrom) {
        this.enclosing = enclosing;
        this.hasFrom = hasFrom;
    }

    /** See {@link Binder#declares}. */
    boolean declares(String head, boolean qualifies) {
        return enclosing.declares(head, qualifies);
    }

    /** See {@link Binder#ownerOf}. */
    @Nullable
    Term ownerOf(String field) {
        return enclosing.ownerOf(field);
    }

    /** Binds a path whose head the subquery does not declare. Returns null if it is a field of the subquery. */
    @Nullable
    Expression bind(Expression.Names written, boolean qualifies) {
        if (hasFrom && !declares(written.names().getFirst(), qualifies)) {
            return null;
        }
        int slot = slots.computeIfAbsent(new Path(written.names()), path -> arguments.size());
        if (slot == arguments.size()) {
            arguments.add(enclosing.names(written, qualifies));
        }
        return new Expression.OuterValue(written.at(), slot, written.names());
    }

    /** See {@link Binder#visibleTerms}. */
    List<Term> terms() {
        return enclosing.visibleTerms();
    }

    /** Records a path that has become a field of the subquery, because it has no alias. */
    void addUnqualified(Expression.Names written) {
        unqualified.add(written);
    }

    List<Expression.Names> unqualified() {
        return unqualified;
    }

    List<Path> paths() {
        return List.copyOf(slots.keySet());
    }

    /** Returns the paths as the enclosing statement has bound them. */
    List<Expression> arguments() {
        return List.copyOf(arguments);
    }
}
