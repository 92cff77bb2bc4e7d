package io.ibid.core.query.execution;

import com.google.re2j.Pattern;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.access.Access;
import io.ibid.core.query.access.AccessChooser;
import io.ibid.core.query.access.RowRequirements;
import io.ibid.core.query.access.Selection;
import io.ibid.core.query.data.ComputedRow;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.preparation.PlannedSubquery;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.syntax.Notation;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs ADVISE. It proposes indexes, lets the planner plan as if they existed, and suggests those that the planner would
 * use and that make the statement much cheaper.
 */
public final class Adviser {
    /** The greatest ratio of the cost with an index to the cost without it, at which the index is suggested. */
    private static final double WORTHWHILE = 0.8;

    private final StatementKind kind;
    private final Scope scope;
    private final Source source;
    private final Subqueries subqueries;

    public Adviser(StatementKind kind, Scope scope, Source source, List<PlannedSubquery> subqueries, String text) {
        this.kind = kind;
        this.scope = scope;
        this.source = source;
        this.subqueries = Subqueries.attach(subqueries, () -> source, scope, text, false);
    }

    /**
     * Returns the result, which has one row.
     *
     * @param schema where the suggested indexes are created; null to create none
     */
    public Result advise(Program.Advise advise, @Nullable Schema schema) {
        List<IndexProposals.Proposal> suggested = new ArrayList<>();
        Set<IndexShape> used = new LinkedHashSet<>();
        boolean advisable = false;
        boolean proposed = false;
        for (Part part : parts(advise.advised())) {
            advisable = true;
            AccessChooser.Choice now = choice(part, source);
            collect(now.rows(), used);
            List<IndexProposals.Proposal> proposals = new IndexProposals(part.access, part.requirements).list();
            proposed |= !proposals.isEmpty();
            for (IndexProposals.Proposal proposal : worthwhile(part, now, proposals)) {
                if (suggested.stream().noneMatch(earlier -> earlier.index().equals(proposal.index()))) {
                    suggested.add(proposal);
                }
            }
        }
        List<Value> created = new ArrayList<>();
        List<Value> failed = new ArrayList<>();
        if (schema != null) {
            suggested.forEach(proposal -> create(schema, proposal.index(), created, failed));
        }
        Value.Struct.Builder advice = Value.Struct.builder();
        advice.put("statement", Value.of(advise.innerText()));
        advice.put(
                "suggestedIndexes",
                new Value.Array(suggested.stream().map(Adviser::shown).toList()));
        advice.put(
                "existingIndexes",
                new Value.Array(
                        used.stream().map(index -> (Value) shown(index).build()).toList()));
        advice.put(
                "outcome",
                Value.of(
                        !suggested.isEmpty()
                                ? outcome(suggested.size(), schema, failed.size())
                                : !advisable || (proposed && used.isEmpty())
                                        ? "no advice available for statement"
                                        : proposed ? "optimal indexes already exist" : "no keys to advise on"));
        advice.put("createdIndexes", new Value.Array(created));
        advice.put("failedIndexes", new Value.Array(failed));
        scope.releaseMemory();
        Value.Struct row = Value.Struct.builder().put("advice", advice.build()).build();
        return new FinishedResult(kind, List.of(new ComputedRow(row)), List.of(), scope.warnings());
    }

    /** One FROM term of the inner statement, or of the given subquery of it. */
    private record Part(
            Access access,
            RowRequirements requirements,
            @Nullable SubqueryRunner subquery) {}

    private static void addParts(List<Part> parts, Selection selection, @Nullable SubqueryRunner subquery) {
        if (selection.settled() == null) {
            parts.add(new Part(selection.access(), selection.requirements(), subquery));
            selection.joins().forEach(join -> parts.add(new Part(join.access(), join.requirements(), subquery)));
        }
    }

    private List<Part> parts(Program advised) {
        List<Part> parts = new ArrayList<>();
        advised.selections().forEach(selection -> addParts(parts, selection, null));
        subqueries.runners().forEach(runner -> addParts(parts, runner.subquery().selection(), runner));
        parts.removeIf(part -> part.access.isSettled());
        return parts;
    }

    private static String outcome(int suggested, @Nullable Schema schema, int failed) {
        if (schema == null) {
            return suggested == 1 ? "1 index suggested" : suggested + " indexes suggested";
        }
        int created = suggested - failed;
        return (created == 1 ? "1 index created" : created + " indexes created")
                + (failed == 0 ? "" : ", " + failed + " failed");
    }

    private AccessChooser.Choice choice(Part part, Source with) {
        return part.subquery == null
                ? AccessChooser.price(part.access, part.requirements, with, scope)
                : part.subquery.withoutOuterRow(
                        inner -> AccessChooser.price(part.access, part.requirements, with, inner));
    }

    /** Plans with all proposals, and returns those that the plan uses, or none if the plan is not cheap enough. */
    private List<IndexProposals.Proposal> worthwhile(
            Part part, AccessChooser.Choice now, List<IndexProposals.Proposal> proposals) {
        List<IndexShape> indexes = proposals.stream()
                .map(IndexProposals.Proposal::index)
                .filter(index -> !isServed(index))
                .distinct()
                .toList();
        AccessChooser.Choice then = choice(part, new HypotheticalSource(source, scope, indexes));
        if (then.cost() > now.cost() * WORTHWHILE) {
            return List.of();
        }
        Set<IndexShape> used = new LinkedHashSet<>();
        collect(then.rows(), used);
        List<IndexProposals.Proposal> worthwhile = new ArrayList<>();
        for (IndexProposals.Proposal proposal : proposals) {
            if (used.remove(proposal.index())) {
                worthwhile.add(proposal);
            }
        }
        return worthwhile;
    }

    /** Returns whether an existing full-text or array index has all the entries of a proposed one. */
    private boolean isServed(IndexShape proposed) {
        return source.indexes().inverted(proposed.collection()).stream()
                .anyMatch(
                        index -> index.kind() == proposed.kind() && index.keys().containsAll(proposed.keys()));
    }

    /** Adds the indexes that a plan reads to the set. */
    private static void collect(Plan plan, Set<IndexShape> indexes) {
        switch (plan) {
            case Plan.IndexScan scan -> indexes.add(scan.shape());
            case Plan.SearchScan scan -> indexes.add(scan.shape());
            case Plan.UnionScan union -> union.scans().forEach(scan -> collect(scan, indexes));
            case Plan.IntersectScan intersect -> intersect.scans().forEach(scan -> collect(scan, indexes));
            case Plan.Filter filter -> collect(filter.input(), indexes);
            default -> {}
        }
    }

    private static void create(Schema schema, IndexShape index, List<Value> created, List<Value> failed) {
        try {
            boolean includeMissing = !index.isInverted() && schema.includesMissing();
            schema.create(
                    new IndexShape(index.collection(), index.name(), index.keys(), includeMissing, index.kind()), true);
            created.add(shown(index).build());
        } catch (IbidException failure) {
            String message = failure.getMessage();
            failed.add(shown(index)
                    .put("error", Value.of(message == null ? failure.code().text() : message))
                    .build());
        }
    }

    private static Value shown(IndexProposals.Proposal proposal) {
        return shown(proposal.index())
                .put("reason", Value.of(proposal.reason()))
                .build();
    }

    private static Value.Struct.Builder shown(IndexShape index) {
        return Value.Struct.builder()
                .put("collection", Value.of(index.collection()))
                .put("statement", Value.of(statement(index)));
    }

    private static String statement(IndexShape index) {
        StringBuilder text = new StringBuilder(index.kind() == IndexShape.Kind.FULLTEXT ? "CREATE FULLTEXT" : "CREATE");
        text.append(" INDEX IF NOT EXISTS ");
        if (Pattern.matches("[A-Za-z_][A-Za-z0-9_]*", index.name())) {
            text.append(index.name());
        } else {
            Notation.name(text, index.name());
        }
        text.append(" ON default:");
        Notation.name(text, index.collection());
        String separator = index.kind() == IndexShape.Kind.ARRAY ? " (DISTINCT " : " (";
        for (IndexShape.Key key : index.keys()) {
            text.append(separator);
            String dot = "";
            for (String part : key.path().keys()) {
                text.append(dot);
                Notation.name(text, part);
                dot = ".";
            }
            text.append(index.isInverted() ? "" : key.descending() ? " DESC" : " ASC");
            separator = ", ";
        }
        return text.append(')').toString();
    }
}
