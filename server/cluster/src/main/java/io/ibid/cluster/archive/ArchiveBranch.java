package io.ibid.cluster.archive;

import java.util.Map;

/**
 * A state of all databases of one run: the last one that it has archived, or an earlier one.
 *
 * @param run the branch's id
 * @param last the newest generation that the run has begun in the main database
 */
record ArchiveBranch(String run, Generation last, Map<DatabaseKey, Stretch> ends) {
    /** Returns a number that grows with each change of any database. */
    long changes() {
        return ends.values().stream()
                .mapToLong(end -> end.end().position().changes())
                .sum();
    }
}
