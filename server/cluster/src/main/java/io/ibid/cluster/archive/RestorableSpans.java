package io.ibid.cluster.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The parts of a path that a restore can reach, given the objects that a check has found intact. Immutable. */
final class RestorableSpans {
    /** Consecutive states, with the indexes of the stretches in which they begin and end. */
    private record Run(int firstIndex, Stamp from, int lastIndex, Stamp to) {}

    private final ReplayPath path;
    private final List<Run> runs = new ArrayList<>();

    /** @param checks by the id of the generation */
    RestorableSpans(ReplayPath path, Map<String, GenerationCheck> checks) {
        this.path = path;
        boolean isContinued = false;
        for (int index = 0; index < path.stretches().size(); index++) {
            Stretch stretch = path.stretches().get(index);
            GenerationCheck check =
                    Objects.requireNonNull(checks.get(stretch.generation().id()));
            Stamp to = endOf(stretch.end(), check.reached());
            isContinued &= !path.followsGap(index);
            if (isContinued) {
                Run earlier = runs.removeLast();
                runs.add(new Run(earlier.firstIndex(), earlier.from(), index, to));
            } else if (check.hasIntactBase()) {
                runs.add(new Run(index, stretch.generation().start().stamp(), index, to));
            }
            isContinued = (isContinued || check.hasIntactBase())
                    && to.write() == stretch.end().write();
        }
    }

    /** The write itself has the exact time, and in format 1 the commit. A descriptor may show that the state has lasted. */
    private static Stamp endOf(Stamp listed, Stamp read) {
        if (read.write() == listed.write()) {
            return new Stamp(read.position(), Math.max(read.timeUs(), listed.timeUs()));
        }
        return read.write() < listed.write() ? read : listed;
    }

    List<ArchiveCheck.Span> spans() {
        return runs.stream()
                .map(run -> new ArchiveCheck.Span(
                        Micros.toInstant(run.from().timeUs()),
                        commitOf(run.from()),
                        Micros.toInstant(run.to().timeUs()),
                        commitOf(run.to())))
                .toList();
    }

    private static @Nullable Long commitOf(Stamp state) {
        long commit = state.position().commit();
        return commit == Position.UNKNOWN_COMMIT ? null : commit;
    }

    boolean includesNewest() {
        return includes(path.stretches().size() - 1, path.last().end().write());
    }

    private boolean includes(int index, long write) {
        return runs.stream()
                .anyMatch(run -> run.firstIndex() <= index
                        && (index < run.lastIndex()
                                || (index == run.lastIndex()
                                        && write <= run.to().write())));
    }

    /** Describes the states that are lost together with that of a write, or returns null if the path loses none. */
    @Nullable
    String lossAt(String generation, long write) {
        for (int index = 0; index < path.stretches().size(); index++) {
            if (path.generation(index).id().equals(generation)
                    && write >= path.generation(index).start().write()
                    && write <= path.stretches().get(index).end().write()
                    && !includes(index, write)) {
                return lossAround(index);
            }
        }
        return null;
    }

    private String lossAround(int index) {
        List<Run> earlier =
                runs.stream().filter(run -> run.firstIndex() <= index).toList();
        String after =
                earlier.isEmpty() ? "" : " after " + describe(earlier.getLast().to());
        if (earlier.size() == runs.size()) {
            return earlier.isEmpty() ? "no state can be restored" : "no state" + after + " can be restored";
        }
        return "no state" + after + (after.isEmpty() ? "" : " and") + " before "
                + describe(runs.get(earlier.size()).from()) + " can be restored";
    }

    private static String describe(Stamp state) {
        Long commit = commitOf(state);
        return Micros.toInstant(state.timeUs()) + (commit == null ? "" : " (commit " + commit + ")");
    }
}
