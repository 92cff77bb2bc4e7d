package io.ibid.core.query.execution;

import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.cursor.Totals;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Projector;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects what a mutation returns: the ids of its documents, its warnings and the rows of RETURNING. */
final class MutationOutcome {
    private final Execution execution;
    private final Scope scope;
    private final Program program;
    private final @Nullable Projector returning;
    private final Target target;
    private final WrittenIds ids = new WrittenIds();
    private final List<ResultRow> rows = new ArrayList<>();
    /** The aggregates of RETURNING; null if it has none. */
    private final @Nullable Totals totals;

    MutationOutcome(Execution execution, Program program, @Nullable Plan returning, Target target) {
        this.execution = execution;
        this.scope = execution.scope;
        this.program = program;
        this.target = target;
        this.returning = returning instanceof Plan.Project project ? project.projector() : null;
        this.totals = returning instanceof Plan.Project(Plan.Group group, Projector projector)
                ? new Totals(group.aggregations(), scope)
                : null;
    }

    /** @param document called only for RETURNING */
    void add(DocumentId id, Supplier<@Nullable Row> document) {
        scope.memory().grow(ids.append(id.value()), "The list of written ids", "narrow the WHERE clause");
        target.warnings().forEach(scope.warnings()::addOnce);
        Row image = returning == null ? null : document.get();
        if (returning == null || image == null) {
            return;
        }
        // Evaluating RETURNING at once keeps only the returned fields in memory.
        Row current = scope.rows[0];
        scope.rows[0] = image;
        if (totals != null) {
            totals.add(scope);
        } else if (scope.admits(
                image, image.violation(field -> FieldUse.of(returning).reads(field)))) {
            ResultRow row = returning.project(scope);
            long bytes = row.document() == null ? Sizes.of(row.value()) : image.memoryBytes();
            scope.memory().grow(bytes, "RETURNING", "narrow the WHERE clause");
            rows.add(row);
        }
        scope.rows[0] = current;
    }

    Result result() {
        if (returning != null && totals != null) {
            scope.aggregates = totals.results();
            rows.add(returning.project(scope));
        }
        ResultRow profile = execution.profileRow(program, target.source(), rows.size());
        if (profile != null) {
            rows.add(profile);
        }
        return new FinishedResult(execution.kind, rows, ids, scope.warnings());
    }
}
