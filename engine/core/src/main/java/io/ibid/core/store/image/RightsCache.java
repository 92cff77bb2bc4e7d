package io.ibid.core.store.image;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The compiled rules and the set values that the images of one opening have read or written last. An entry is found by its
 * content, so it is right for every image. Thread-safe: racing threads can only lose an entry.
 */
public final class RightsCache {
    /** Readers are at most a few changes behind the writer, and the revisions share most of their memory. */
    private static final int REVISIONS_PER_GROUP = 4;

    private static final int GROUPS_MAX = 32;
    private static final int RULES_MAX = 8;

    private record Revision(SetRows.Digest digest, SetMembers members) {}

    private record Group(String name, List<Revision> newestFirst) {}

    private record Compiled(Permissions permissions, boolean hasSets) {}

    private volatile List<Group> groups = List.of();
    private volatile List<Compiled> rules = List.of();

    @Nullable
    SetMembers members(String group, SetRows.Digest digest) {
        for (Revision revision : revisionsOf(group)) {
            if (revision.digest.equals(digest)) {
                return revision.members;
            }
        }
        return null;
    }

    void add(String group, SetRows.Digest digest, SetMembers members) {
        List<Revision> revisions =
                prepend(new Revision(digest, members), revisionsOf(group).stream(), REVISIONS_PER_GROUP);
        groups = prepend(
                new Group(group, revisions), groups.stream().filter(other -> !other.name.equals(group)), GROUPS_MAX);
    }

    private List<Revision> revisionsOf(String name) {
        for (Group group : groups) {
            if (group.name.equals(name)) {
                return group.newestFirst;
            }
        }
        return List.of();
    }

    Permissions compile(Value.Struct value, boolean hasSets) {
        for (Compiled known : rules) {
            if (known.hasSets == hasSets && known.permissions.toValue().equals(value)) {
                return known.permissions;
            }
        }
        Permissions permissions = hasSets ? Permissions.parseWithSets(value) : Permissions.parse(value);
        rules = prepend(new Compiled(permissions, hasSets), rules.stream(), RULES_MAX);
        return permissions;
    }

    private static <T> List<T> prepend(T first, Stream<T> rest, int max) {
        return Stream.concat(Stream.of(first), rest).limit(max).toList();
    }
}
