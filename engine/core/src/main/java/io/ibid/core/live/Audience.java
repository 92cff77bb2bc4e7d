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

/** Those who look at the changes of one collection. Confinement: loop. */
final class Audience {

    /** Those that read documents in the same way, so that a document is read once for all of them. */
    private record Group(Typing typing, Set<Witness> witnesses, PredicateIndex<Witness> index) {}

    private final List<Group> groups = new ArrayList<>();
    private List<Typing> typings = List.of();
    private final Set<Witness> untestable = new LinkedHashSet<>();

    void add(Witness witness) {
        Typing typing = witness.typing();
        if (typing == null) {
            untestable.add(witness);
            return;
        }
        Group group = group(typing);
        if (group == null) {
            group = new Group(typing, new LinkedHashSet<>(), new PredicateIndex<>());
            groups.add(group);
            typings = groups.stream().map(Group::typing).toList();
        }
        group.witnesses.add(witness);
        group.index.add(witness, witness.criteria());
    }

    void remove(Witness witness) {
        Typing typing = witness.typing();
        if (typing == null) {
            untestable.remove(witness);
            return;
        }
        Group group = group(typing);
        if (group != null && group.witnesses.remove(witness)) {
            group.index.remove(witness, witness.criteria());
            if (group.witnesses.isEmpty()) {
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

    /** The ways in which documents are read here. */
    List<Typing> typings() {
        return typings;
    }

    /** How many tests a document may take. */
    int size() {
        int size = 0;
        for (Group group : groups) {
            size += group.witnesses.size();
        }
        return size;
    }

    /** Shows those for whom every change counts. */
    void forEachUntestable(Consumer<Witness> action) {
        new ArrayList<>(untestable).forEach(action);
    }

    void forEachTestable(Consumer<Witness> action) {
        for (Group group : groups) {
            new ArrayList<>(group.witnesses).forEach(action);
        }
    }

    /**
     * Shows those for whom a document, read in this way, may have counted before or may count after; some of them
     * twice.
     *
     * @return how many were shown
     */
    int find(Typing typing, @Nullable Row before, @Nullable Row after, Consumer<Witness> found) {
        Group group = group(typing);
        return group == null ? 0 : group.index.find(before, after, found);
    }
}
