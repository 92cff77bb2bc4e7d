package io.ibid.postgres.store;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.TableShape;
import io.ibid.server.http.Fields;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why a table's documents may differ from its rows, and what a {@code Backfill} must do about it. It is stored until
 * that backfill is complete.
 *
 * @param requests counts the reasons so far, so that a backfill notices a new one
 * @param plan decides whether the row or the document wins
 * @param isStale whether documents may have values or rows that are gone. Otherwise they only lack some
 * @param isReplaced whether the table or a partition was replaced or truncated, and may lack writes that the ledger has
 * @param partitions the files of the partitions whose rows are read; null for the whole table
 * @param addedColumns the new columns, which get the values that documents have for them already
 * @param resetFields the fields that are removed first: those of omitted columns, and those that change their type
 * @param progress what the backfill has stored so far. A new reason resets it
 */
public record Reread(
        String reason,
        long requests,
        CopyPlan plan,
        boolean isStale,
        boolean isReplaced,
        @Nullable List<String> partitions,
        List<String> addedColumns,
        List<String> resetFields,
        Progress progress) {
    /**
     * @param lastId the last document whose row was looked up; null before the first
     * @param lastKey empty until all documents are looked up, and then the position among the rows
     */
    public record Progress(@Nullable Value lastId, List<String> lastKey) {
        static final Progress NONE = new Progress(null, List.of());
    }

    /** Returns the reading of a whole table whose rows win. */
    public static Reread whole(String reason) {
        return whole(reason, CopyPlan.of(CopyPlan.Kind.FIRST, List.of()), List.of());
    }

    public static Reread whole(String reason, CopyPlan plan, List<String> resetFields) {
        return new Reread(reason, 1, plan, true, false, null, List.of(), resetFields, Progress.NONE);
    }

    public static Reread ofReplacement(String reason) {
        return new Reread(
                reason,
                1,
                CopyPlan.of(CopyPlan.Kind.FIRST, List.of()),
                true,
                true,
                null,
                List.of(),
                List.of(),
                Progress.NONE);
    }

    public Reread with(Progress newer) {
        return new Reread(reason, requests, plan, isStale, isReplaced, partitions, addedColumns, resetFields, newer);
    }

    /** Returns null if the change is harmless. */
    public static @Nullable Reread after(TableShape.Change change) {
        if (change.redefinition() != null) {
            CopyPlan plan = CopyPlan.of(CopyPlan.Kind.FIRST, List.of());
            return new Reread(
                    change.redefinition(),
                    1,
                    plan,
                    true,
                    change.isReplaced(),
                    null,
                    List.of(),
                    List.of(),
                    Progress.NONE);
        }
        boolean hasColumns = !change.addedColumns().isEmpty();
        if (!hasColumns && change.addedPartitions().isEmpty() && !change.hasLostPartition()) {
            return null;
        }
        return new Reread(
                hasColumns ? "it has new columns" : "its partitions have changed",
                1,
                CopyPlan.of(CopyPlan.Kind.FIRST, List.of()),
                change.hasLostPartition(),
                change.isReplaced(),
                hasColumns
                        ? null
                        : change.addedPartitions().stream().map(String::valueOf).toList(),
                change.addedColumns(),
                List.of(),
                Progress.NONE);
    }

    /** Returns the reading that serves both this reason and a later one. The side that an operator has chosen stays. */
    Reread and(Reread later) {
        boolean isEitherStale = isStale || later.isStale;
        return new Reread(
                later.reason,
                requests + 1,
                later.plan.kind() != CopyPlan.Kind.FIRST || later.plan.mayUpload()
                        ? later.plan.withAtLeast(undelivered())
                        : plan,
                isEitherStale,
                isReplaced || later.isReplaced,
                partitions == null || later.partitions == null ? null : union(partitions, later.partitions),
                later.isStale ? later.addedColumns : union(addedColumns, later.addedColumns),
                union(resetFields, later.resetFields),
                Progress.NONE);
    }

    /** Returns the writes that this reading has yet to deliver or to list. A reading that replaces it must list them. */
    public CopyPlan.Undelivered undelivered() {
        return plan.listsLosses() || plan.mayUpload() ? plan.undelivered() : CopyPlan.Undelivered.NONE;
    }

    private static List<String> union(Collection<String> some, Collection<String> others) {
        return Stream.concat(some.stream(), others.stream()).distinct().toList();
    }

    Value encode() {
        return Value.Struct.builder()
                .put("reason", Value.of(reason))
                .put("requests", Value.of(requests))
                .put("plan", plan.encode())
                .put("isStale", Value.of(isStale))
                .put("isReplaced", Value.of(isReplaced))
                .put("partitions", partitions == null ? Value.NULL : CopyPlan.texts(partitions))
                .put("addedColumns", CopyPlan.texts(addedColumns))
                .put("resetFields", CopyPlan.texts(resetFields))
                .put(
                        "lastId",
                        new Value.Array(Stream.ofNullable(progress.lastId).toList()))
                .put("lastKey", CopyPlan.texts(progress.lastKey))
                .build();
    }

    static Reread decode(Value stored) {
        Fields fields = new Fields((Value.Struct) stored);
        Value lastId =
                fields.get("lastId") instanceof Value.Array(List<Value> ids) && !ids.isEmpty() ? ids.getFirst() : null;
        return new Reread(
                fields.text("reason"),
                fields.number("requests", 0, Long.MAX_VALUE, 0),
                CopyPlan.decode(new Fields(fields.object("plan"))),
                fields.get("isStale").equals(Value.TRUE),
                fields.get("isReplaced").equals(Value.TRUE),
                fields.has("partitions") ? fields.texts("partitions") : null,
                fields.texts("addedColumns"),
                fields.texts("resetFields"),
                new Progress(lastId, fields.texts("lastKey")));
    }
}
