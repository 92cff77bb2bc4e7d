package io.ibid.core.query.preparation;

import io.ibid.core.query.expression.Warnings;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.syntax.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes the terms of one statement, each under the schema unless a directive {@code #undeclared} applies to it. */
final class SchemaTerms {
    private final String text;
    private final StatementOptions options;
    private final Warnings warnings;

    /** The comment of the first term, which is the statement's own and also covers nested SELECTs. Null before that term. */
    private @Nullable List<Command.Directive> inherited;

    SchemaTerms(String text, StatementOptions options, Warnings warnings) {
        this.text = text;
        this.options = options;
        this.warnings = warnings;
    }

    /** Returns the term of a SELECT without FROM, whose comment may still cover subqueries. */
    Term dual(Command.@Nullable Directive comment) {
        if (inherited == null) {
            inherited = comment == null ? List.of() : List.of(comment);
        }
        return Term.dual();
    }

    Term term(Command.FromTerm written, Command.@Nullable Directive comment) {
        Term term = Term.of(written, text, options);
        Set<String> declared = options.schema().collections().keySet();
        if (declared.isEmpty()) {
            return term;
        }
        List<Command.Directive> comments = new ArrayList<>(inherited == null ? List.of() : inherited);
        if (comment != null) {
            comments.add(comment);
        }
        if (inherited == null) {
            inherited = comments;
        }
        // The planner reads the directives again, and gives their warnings.
        if (DirectiveReader.read(text, options.directives(), comments, term, new Warnings())
                .undeclared()) {
            return Term.of(written, text, options.withSchema(DeclaredSchema.NONE));
        }
        String name = term.collection();
        if (!term.system() && !name.startsWith("__") && !declared.contains(name)) {
            warnings.add(DeclaredNames.undeclared("the schema", "the collection " + name, name, declared));
        }
        return term;
    }
}
