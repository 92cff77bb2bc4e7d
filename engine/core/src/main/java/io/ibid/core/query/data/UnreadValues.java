package io.ibid.core.query.data;

import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.Collections;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The stored values that the author of a write has not read. They stay as siblings, as if they had arrived after the
 * write. The paths lead through the entries of the maps that store lists.
 *
 * @param shown the fields whose visible value is unread
 * @param siblings selects the unread ones among the concurrent values of a field; null for none
 */
public record UnreadValues(Set<Path> shown, @Nullable BiPredicate<Path, Value> siblings) {
    /** An ordinary write replaces all that is stored. */
    public static final UnreadValues NONE = new UnreadValues(Collections.emptySet(), null);
}
