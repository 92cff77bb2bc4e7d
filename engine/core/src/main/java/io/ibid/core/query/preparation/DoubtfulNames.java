package io.ibid.core.query.preparation;

import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.DoubtfulName.Usage;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the {@link DoubtfulName}s in the text of one subquery. One use. */
final class DoubtfulNames {
    private final PlannedSubquery subquery;
    private final List<Term> own;
    private final List<Term> outer;

    /** The paths without an alias, and the compared ones whose alias an enclosing statement has too. */
    private final Map<Expression.Names, Usage> usages = new LinkedHashMap<>();

    private DoubtfulNames(PlannedSubquery subquery, OuterNames names) {
        this.subquery = subquery;
        this.own = subquery.selection().terms();
        this.outer = names.terms();
        names.unqualified().forEach(name -> usages.put(name, Usage.READ));
    }

    /** @param where the subquery's condition as written */
    static List<DoubtfulName> of(PlannedSubquery subquery, @Nullable Expression where, OuterNames names) {
        DoubtfulNames finder = new DoubtfulNames(subquery, names);
        if (where != null && !finder.outer.isEmpty()) {
            finder.visit(where);
        }
        return finder.found();
    }

    /** Returns the doubt about a path without an alias outside all subqueries, or null if there is none. */
    static @Nullable DoubtfulName ofStatement(Expression.Names written, List<Term> terms) {
        List<String> names = written.names();
        return names.size() > 1 && namesCollection(names.getFirst(), terms)
                ? new DoubtfulName(
                        written.at(),
                        new Path(names),
                        field(names, 0),
                        field(names, 1),
                        Usage.READ,
                        terms,
                        List.of(terms.getFirst()),
                        List.of())
                : null;
    }

    /** Returns whether this is the name or the initial of a collection. */
    private static boolean namesCollection(String name, List<Term> terms) {
        return terms.stream()
                .map(Term::collection)
                .anyMatch(it -> it.equals(name) || (name.length() == 1 && it.startsWith(name)));
    }

    /** Returns the top-level field that begins at an index of the names. The parts of an id count as such fields. */
    private static Path field(List<String> names, int from) {
        int length = names.get(from).equals("_id") ? 2 : 1;
        return new Path(names.subList(from, Math.min(names.size(), from + length)));
    }

    private static boolean hasAlias(Expression.Names path, List<Term> terms) {
        return path.names().size() > 1
                && terms.stream()
                        .anyMatch(term -> term.alias().equals(path.names().getFirst()));
    }

    private void visit(Expression condition) {
        if (condition instanceof Expression.And
                || condition instanceof Expression.Or
                || condition instanceof Expression.Xor
                || condition instanceof Expression.Not) {
            Trees.forEachChild(condition, this::visit);
            return;
        }
        List<List<Expression.Names>> sides = new ArrayList<>();
        Trees.forEachChild(condition, side -> sides.add(ownPaths(side)));
        sides.removeIf(List::isEmpty);
        if (sides.size() > 1) {
            List<Expression.Names> paths = ownPaths(condition);
            Usage usage = usage(condition, paths);
            for (Expression.Names path : paths) {
                if (usage != Usage.READ && !isCertain(path)) {
                    usages.put(path, usage);
                }
            }
        }
    }

    private List<Expression.Names> ownPaths(Expression expression) {
        List<Expression.Names> paths = new ArrayList<>();
        Trees.any(expression, node -> {
            if (node instanceof Expression.Names path && (usages.containsKey(path) || hasAlias(path, own))) {
                paths.add(path);
            }
            return false;
        });
        return paths;
    }

    private boolean isCertain(Expression.Names path) {
        return hasAlias(path, own) && !hasAlias(path, outer);
    }

    private List<String> withoutAlias(Expression.Names path) {
        return path.names().subList(hasAlias(path, own) ? 1 : 0, path.names().size());
    }

    /** Classifies a comparison that has fields of the subquery on two sides. */
    private Usage usage(Expression comparison, List<Expression.Names> paths) {
        if (own.size() == 1
                && comparison instanceof Expression.Operation operation
                && operation.left() instanceof Expression.Names left
                && operation.right() instanceof Expression.Names right
                && withoutAlias(left).equals(withoutAlias(right))) {
            return Usage.LINK;
        }
        boolean hasOneAlias = paths.stream().anyMatch(this::isCertain);
        if (subquery.isCorrelated() || subquery.kind() == Expression.SubqueryKind.IN) {
            return hasOneAlias ? Usage.COMPARED : Usage.READ;
        }
        boolean readsId =
                paths.stream().anyMatch(path -> withoutAlias(path).getFirst().equals("_id"));
        boolean isEquation = comparison instanceof Expression.Operation operation
                && operation.operator() == Expression.Operator.EQUAL;
        boolean expectsLink = hasOneAlias || subquery.kind() == Expression.SubqueryKind.EXISTS;
        if (readsId || (isEquation && expectsLink)) {
            return Usage.LINK;
        }
        return isEquation || expectsLink ? Usage.COMPARED : Usage.READ;
    }

    /** Returns each path once, with its strongest usage. */
    private List<DoubtfulName> found() {
        List<Term> required = new ArrayList<>(List.of(own.getFirst()));
        subquery.selection().joins().stream()
                .filter(join -> !join.outer())
                .forEach(join -> required.add(join.access().term()));
        boolean hasOtherCollection = !outer.stream().allMatch(subquery::reads);
        Map<Path, DoubtfulName> found = new LinkedHashMap<>();
        usages.forEach((path, usage) -> {
            List<String> names = withoutAlias(path);
            // A field that refers to the outer collection is often named like it, and does not explain the rest of the
            // path.
            Path field = names.size() > 1
                            && outer.stream().anyMatch(term -> names.getFirst().equals(term.hiddenName()))
                    ? new Path(names.subList(0, 2))
                    : field(names, 0);
            boolean mayBeAlias = names.size() > 1
                    && !FieldUse.isOfId(field)
                    && (usage != Usage.READ
                            || namesCollection(names.getFirst(), own)
                            || namesCollection(names.getFirst(), outer));
            if (usage != Usage.READ || mayBeAlias || (hasOtherCollection && !field.equals(Term.ID))) {
                DoubtfulName name = new DoubtfulName(
                        path.at(),
                        new Path(path.names()),
                        field,
                        mayBeAlias ? field(names, 1) : null,
                        usage,
                        own,
                        required,
                        outer);
                found.merge(
                        name.written(),
                        name,
                        (first, later) -> later.usage().compareTo(first.usage()) > 0 ? later : first);
            }
        });
        // Every document has an id, so any other name explains a mistake better.
        return found.values().stream()
                .sorted(Comparator.comparing(name -> name.field().equals(Term.ID)))
                .toList();
    }
}
