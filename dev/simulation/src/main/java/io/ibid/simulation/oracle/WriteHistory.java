package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.machine.RunTuning;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The delta of every local write, from which the oracle builds the document that a version vector stands for. It never
 * sees what sync has sent, so it also notices a fault that all peers share. One thread.
 */
final class WriteHistory {
    /** @param dot null for an INITIAL document */
    private record LocalWrite(
            VersionVector known, Delta delta, @Nullable Dot dot) {
        boolean hasMade(Dot event) {
            return delta.vv().get(event.actor()) == event.hlc() && !known.covers(event);
        }

        /** Whether its author has gone on without it, because a crash or the store has undone it. */
        boolean isSkippedBy(Dot later, VersionVector known) {
            return dot != null && dot.actor().equals(later.actor()) && !known.covers(dot);
        }
    }

    private final Map<DocumentKey, List<LocalWrite>> byDocument = new TreeMap<>();

    /** @param known the events on which the write builds */
    void add(DocumentKey key, VersionVector known, Delta delta, @Nullable Dot dot) {
        List<LocalWrite> writes = byDocument.computeIfAbsent(key, first -> new ArrayList<>());
        if (dot != null) {
            writes.removeIf(earlier -> earlier.isSkippedBy(dot, known));
        }
        writes.add(new LocalWrite(known, delta, dot));
    }

    /** Returns whether a merge has added an event of its own, as it does when it copies the cells of a hidden counter. */
    boolean isAmended(DocumentKey key, VersionVector vv) {
        List<LocalWrite> writes = includedIn(key, vv);
        return !vv.filter(event -> writes.stream().noneMatch(write -> write.hasMade(event)))
                .isEmpty();
    }

    /**
     * Returns the merge of the writes that the vector includes. A write may build on an event that a merge has added, and that
     * only a later write repeats, so each waits for the events that it has known.
     */
    Document mergeOf(DocumentKey key, VersionVector included) {
        return RunTuning.run(Ablation.NONE, () -> {
            Document merged = new Document();
            List<LocalWrite> rest = new ArrayList<>(includedIn(key, included));
            while (!rest.isEmpty()) {
                int next = IntStream.range(0, rest.size())
                        .filter(i -> rest.get(i).known().isAtMost(merged.vv()))
                        .findFirst()
                        .orElse(0);
                merged.merge(rest.remove(next).delta(), 1);
            }
            return merged;
        });
    }

    private List<LocalWrite> includedIn(DocumentKey key, VersionVector vv) {
        return byDocument.getOrDefault(key, List.of()).stream()
                .filter(write -> write.delta().vv().isAtMost(vv))
                .toList();
    }
}
