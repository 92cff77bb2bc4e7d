package io.ibid.core.query.preparation;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Path;
import java.util.TreeSet;

/** Checks the paths that one UPDATE assigns: when it is prepared, and again once arguments have supplied keys. */
public final class AssignedPaths {
    private final String text;
    private final TreeSet<Path> paths = new TreeSet<>();

    /** @param text the statement, for messages */
    public AssignedPaths(String text) {
        this.text = text;
    }

    public void add(Path path, int at) {
        requireSeparate(path, at);
        paths.add(path);
    }

    /**
     * Rejects the id, and a path that overlaps an earlier one. A path sorts directly before all paths that it is a
     * prefix of. So two overlapping paths are either neighbours, or a path between them has already collided with the
     * first.
     */
    public void requireSeparate(Path path, int at) {
        if (path.key(0).equals("_id")) {
            throw QueryException.at(ErrorCode.QUERY_EVALUATION, "The document id `_id` cannot be modified", text, at);
        }
        Path before = paths.floor(path);
        Path after = paths.higher(path);
        if ((before != null && path.startsWith(before)) || (after != null && after.startsWith(path))) {
            throw QueryException.at(
                    ErrorCode.QUERY_EVALUATION, "More than one modification specified for the path " + path, text, at);
        }
    }
}
