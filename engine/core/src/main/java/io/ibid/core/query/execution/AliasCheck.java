package io.ibid.core.query.execution;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.access.Selection;
import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.cursor.Cursors;
import io.ibid.core.query.cursor.Profiler;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.DoubtfulName;
import io.ibid.core.query.preparation.DoubtfulName.Usage;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds forgotten aliases before a statement runs: a mutation fails, and a query warns. The check reads documents itself,
 * so its outcome does not depend on indexes or on which expressions are evaluated. It reads the statement's source, and so
 * reveals nothing that the caller may not read. One use.
 */
public final class AliasCheck {
    private final Program program;
    private final Source source;
    private final Scope statement;
    private final Scope scope;
    private final String text;
    private final Cursors cursors;

    /** @param isFatal whether a mutation must fail */
    private record Finding(String message, boolean isFatal) {}

    public AliasCheck(Program program, Source source, Scope statement, String text) {
        this.program = program;
        this.source = source;
        this.statement = statement;
        this.scope = statement.silent();
        this.text = text;
        this.cursors = new Cursors(source, scope, text, new Profiler(null));
        cursors.keepIncomplete();
    }

    public void run(List<DoubtfulName> names) {
        Set<String> warnings = new LinkedHashSet<>();
        try {
            for (DoubtfulName name : names) {
                Finding finding = examine(name);
                if (finding == null) {
                    continue;
                }
                if (finding.isFatal && program.target() != null) {
                    throw QueryException.at(ErrorCode.QUERY_INVALID, finding.message, text, name.at());
                }
                warnings.add(finding.message);
            }
        } finally {
            scope.releaseMemory();
        }
        warnings.forEach(statement.warnings()::add);
    }

    private @Nullable Finding examine(DoubtfulName name) {
        boolean isDeclared = name.own().stream().anyMatch(term -> term.typing().typeAt(name.field()) != null);
        try (FieldSearch own = new FieldSearch(name.field(), name.own(), scope, this::allDocuments);
                FieldSearch outer = new FieldSearch(name.field(), name.outer(), scope, this::candidates)) {
            if (name.usage() == Usage.READ && (isDeclared || isHarmless(name, own, outer))) {
                return null;
            }
            boolean isLink = name.usage() == Usage.LINK;
            Term meant = outer.owner();
            Term owner = isDeclared ? name.own().getFirst() : own.owner();
            if (owner != null) {
                return meant == null ? null : new Finding(ambiguous(name, owner, meant), isLink);
            }
            // A subquery without rows has the same result whatever its names mean.
            boolean hasRows = name.required().stream().allMatch(term -> ownerOf(Term.ID, List.of(term)) != null);
            if (meant != null && (hasRows || isLink)) {
                return new Finding(
                        absent(name) + ", but one of " + meant.qualifiedName() + " has; write " + qualified(meant, name)
                                + ", or " + qualified(name.own().getFirst(), name) + " for the subquery's own field",
                        true);
            }
            return hasRows || isLink ? ofUnknownField(name) : null;
        }
    }

    /** Returns whether an own document has the field, or no outer one. The searches alternate, since either can be long. */
    private static boolean isHarmless(DoubtfulName name, FieldSearch own, FieldSearch outer) {
        while (own.advance()) {
            if (!outer.advance() && outer.owner() == null && name.afterAlias() == null) {
                return true;
            }
        }
        return own.owner() != null;
    }

    /** Examines a name that neither an own nor an outer document has. */
    private @Nullable Finding ofUnknownField(DoubtfulName name) {
        List<Term> all = new ArrayList<>(name.own());
        all.addAll(name.outer());
        Path afterAlias = name.afterAlias();
        if (name.usage() != Usage.LINK && (afterAlias == null || ownerOf(afterAlias, all) == null)) {
            return null;
        }
        return new Finding(
                absent(name)
                        + (afterAlias == null ? "" : ", and " + name.field().key(0) + " is no alias")
                        + "; begin the path with "
                        + String.join(
                                " or ", all.stream().map(Term::alias).distinct().toList()),
                true);
    }

    private static String absent(DoubtfulName name) {
        return "no document of "
                + String.join(
                        " or ", name.own().stream().map(Term::qualifiedName).toList()) + " has the field "
                + name.field();
    }

    private static String ambiguous(DoubtfulName name, Term owner, Term outer) {
        return name.written()
                + " is compared with another field of the subquery, but the enclosing statement has it too; "
                + (owner.alias().equals(outer.alias())
                        ? "give the two collections different aliases, and begin each field with one"
                        : "write " + qualified(outer, name) + " or " + qualified(owner, name));
    }

    private static String qualified(Term term, DoubtfulName name) {
        return Path.of(term.alias()) + "." + name.written();
    }

    private @Nullable Term ownerOf(Path field, List<Term> terms) {
        try (FieldSearch search = new FieldSearch(field, terms, scope, this::allDocuments)) {
            return search.owner();
        }
    }

    /** Opens the documents without their typing, because a field that strict mode hides still belongs to them. */
    private Cursor allDocuments(Term term) {
        Term untyped = new Term(term.at(), term.collection(), term.system(), term.alias(), Typing.FLEXIBLE, List.of());
        return cursors.open(term.system() ? new Plan.SystemScan(untyped, 0) : new Plan.Scan(untyped, 0));
    }

    /** Opens the outer documents that may reach a subquery, so that a statement by id or by index scans nothing. */
    private Cursor candidates(Term term) {
        for (Selection selection : program.selections()) {
            if (selection.access().term().equals(term)) {
                return cursors.open(selection.access().supersetWithoutSubqueries(source, scope));
            }
        }
        return allDocuments(term);
    }
}
