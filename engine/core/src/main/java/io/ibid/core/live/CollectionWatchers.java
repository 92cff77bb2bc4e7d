package io.ibid.core.live;

import io.ibid.core.query.PredicateIndex;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The watchers of one collection's changes. Loop only. */
final class CollectionWatchers {

    /** The watchers with the same typing, for which a document is read only once. */
    private record Group(Typing typing, Set<Watcher> watchers, PredicateIndex<Watcher> index) {}

    private final List<Group> groups = new ArrayList<>();
    private List<Typing> typings = List.of();
    private final Set<Watcher> untestable = new LinkedHashSet<>();

    void add(Watcher watcher) {
        Typing typing = watcher.typing();
        if (typing == null) {
            untestable.add(watcher);
            return;
        }
        Group group = group(typing);
        if (group == null) {
            group = new Group(typing, new LinkedHashSet<>(), new PredicateIndex<>());
            groups.add(group);
            typings = groups.stream().map(Group::typing).toList();
        }
        group.watchers.add(watcher);
        group.index.add(watcher, watcher.criteria());
    }

    void remove(Watcher watcher) {
        Typing typing = watcher.typing();
        if (typing == null) {
            untestable.remove(watcher);
            return;
        }
        Group group = group(typing);
        if (group != null && group.watchers.remove(watcher)) {
            group.index.remove(watcher, watcher.criteria());
            if (group.watchers.isEmpty()) {
                groups.remove(group);
                typings = groups.stream().map(Group::typing).toList();
            }
        }
    }

    private @Nullable Group group(Typing typing) {
        for (Group group : groups) {
            if (group.typing.equals(typing)) {
                return group;
            }
        }
        return null;
    }

    boolean isEmpty() {
        return groups.isEmpty() && untestable.isEmpty();
    }

    /** Returns the typings with which the watchers read documents. */
    List<Typing> typings() {
        return typings;
    }

    /** Returns the number of testable watchers, which bounds the tests of one document. */
    int size() {
        int size = 0;
        for (Group group : groups) {
            size += group.watchers.size();
        }
        return size;
    }

    /** Visits the watchers that cannot test documents, and so are affected by every change. */
    void forEachUntestable(Consumer<Watcher> action) {
        new ArrayList<>(untestable).forEach(action);
    }

    void forEachTestable(Consumer<Watcher> action) {
        for (Group group : groups) {
            new ArrayList<>(group.watchers).forEach(action);
        }
    }

    /**
     * Visits the watchers of this typing whose criteria the document meets before or after its change. A watcher may be
     * visited twice.
     *
     * @return the number of visits
     */
    int find(Typing typing, @Nullable Row before, @Nullable Row after, Consumer<Watcher> found) {
        Group group = group(typing);
        return group == null ? 0 : group.index.find(before, after, found);
    }
}
