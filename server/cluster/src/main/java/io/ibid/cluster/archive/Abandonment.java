package io.ibid.cluster.archive;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The operator's choice to continue without the changes of a branch. It covers only the changes that the branch had
 * then, so it lapses if that branch's server is still writing.
 *
 * @param changes the branch's {@link ArchiveBranch#changes} at that time
 * @param uptimeUs when a server first ran with the choice, from which the branch's retention counts; or {@link #NOT_SERVED}
 */
record Abandonment(String run, Map<DatabaseKey, Long> changes, long uptimeUs) {
    /** In place of the time, for the choice of a restore whose folder may wait long for its first server. */
    static final long NOT_SERVED = 0;

    Abandonment(ArchiveBranch branch, long uptimeUs) {
        this(branch.run(), branch.changes(), uptimeUs);
    }

    /** Returns the abandonment that covers a branch, or null. */
    static @Nullable Abandonment of(ArchiveBranch branch, List<Abandonment> all) {
        return all.stream().filter(choice -> choice.covers(branch)).findFirst().orElse(null);
    }

    private boolean covers(ArchiveBranch branch) {
        return run.equals(branch.run())
                && branch.changes().entrySet().stream()
                        .allMatch(count -> count.getValue() <= changes.getOrDefault(count.getKey(), 0L));
    }

    /** Returns the batch that replaces the abandonments in the main database's store. */
    static Batch storing(List<Abandonment> all) {
        ByteWriter out = new ByteWriter().varint(all.size());
        for (Abandonment choice : all) {
            out.text(choice.run).varint(choice.changes.size());
            choice.changes.forEach((database, count) ->
                    out.text(database.id()).varint(database.drops()).varint(count));
            out.varint(choice.uptimeUs);
        }
        Batch batch = new Batch();
        batch.put(ArchiveKeys.ABANDONED, out.toByteArray());
        return batch;
    }

    static List<Abandonment> storedIn(Snapshot main) {
        byte[] bytes = main.get(ArchiveKeys.ABANDONED);
        if (bytes == null) {
            return List.of();
        }
        ByteReader in = new ByteReader(bytes);
        List<Abandonment> all = new ArrayList<>();
        for (int left = in.count(3); left > 0; left--) {
            all.add(new Abandonment(in.text(), readChanges(in), in.varint()));
        }
        return List.copyOf(all);
    }

    private static Map<DatabaseKey, Long> readChanges(ByteReader in) {
        Map<DatabaseKey, Long> changes = new LinkedHashMap<>();
        for (int left = in.count(3); left > 0; left--) {
            changes.put(new DatabaseKey(in.text(), in.varint(Integer.MAX_VALUE)), in.varint());
        }
        return changes;
    }
}
