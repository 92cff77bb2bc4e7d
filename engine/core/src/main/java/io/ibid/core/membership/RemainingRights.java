package io.ibid.core.membership;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.value.Value;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * A token's permissions without the values that its sets have lost. A value that returns stays out, because the session
 * may have skipped its documents. Thread-safe.
 */
public final class RemainingRights {
    private final PermissionsTemplate template;
    private final Permissions granted;

    /** Changes only on the loop, so it is constant while a message is built. */
    private volatile Intersection published;

    /** Changes only under the write lock, so it is constant while a unit is decided. */
    private volatile Intersection atHead;

    /** @param last the permissions of the sets that were intersected last */
    private record Intersection(Map<String, List<Value>> values, Permissions permissions, Permissions last) {}

    RemainingRights(PermissionsTemplate template, FilledSets issued) {
        this.template = template;
        this.granted = issued.permissions();
        this.published = new Intersection(issued.sortedValues(), granted, granted);
        this.atHead = published;
    }

    /** Returns the permissions at the newest published commit. */
    public Permissions published() {
        return published.permissions;
    }

    /** Returns the permissions for the unit that is being decided. */
    public Permissions atHead() {
        return atHead.permissions;
    }

    /** Returns whether the session may have withheld or refused a document that its token permits. */
    public boolean areNarrowed() {
        return !published().equals(granted) || !atHead().equals(granted);
    }

    /** Called under the write lock, before each unit. */
    public void narrowAtHead(FilledSets present) {
        atHead = intersect(atHead, present);
    }

    /** Returns false if the right to read a whole collection has ended, on which a sender relies without further tests. */
    boolean narrowPublished(FilledSets present) {
        published = intersect(published, present);
        Rules before = granted.read();
        return before.collections().stream().filter(before::coversAll).allMatch(published()::mayReadAll);
    }

    private Intersection intersect(Intersection before, FilledSets present) {
        if (before.last.equals(present.permissions())) {
            return before;
        }
        Map<String, List<Value>> kept = new TreeMap<>();
        for (SetValues set : present.sets()) {
            Set<Value> values = new LinkedHashSet<>(set.values());
            List<Value> earlier = Objects.requireNonNull(before.values.get(set.name()));
            kept.put(set.name(), earlier.stream().filter(values::contains).toList());
        }
        return new Intersection(
                kept,
                kept.equals(before.values) ? before.permissions : FilledSets.fill(template, kept),
                present.permissions());
    }
}
