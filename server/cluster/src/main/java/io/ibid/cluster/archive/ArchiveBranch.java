package io.ibid.cluster.archive;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A state of all databases of one run: the last one that it has archived, or an earlier one.
 *
 * @param run the branch's id
 * @param last the newest generation that the run has begun in the main database
 */
record ArchiveBranch(String run, Generation last, Map<DatabaseKey, Stretch> ends) {
    /** Returns how many changes each database has had. Their sum falls when a dropped database expires. */
    Map<DatabaseKey, Long> changes() {
        Map<DatabaseKey, Long> changes = new LinkedHashMap<>();
        ends.forEach(
                (database, end) -> changes.put(database, end.end().position().changes()));
        return changes;
    }
}
