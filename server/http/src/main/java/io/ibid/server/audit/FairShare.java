package io.ibid.server.audit;

import io.ibid.core.value.Value;
import io.ibid.server.routing.Principal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Chooses the entries that stay in a full file, by max-min fairness: the actions share the space, and within each
 * action the credentials share it. An action or a credential that needs less than an equal share loses nothing, and the
 * others lose their oldest entries.
 */
final class FairShare {
    private FairShare() {}

    /**
     * One entry.
     *
     * @param position the line's index in the file
     */
    record Line(int position, int bytes, Value action, List<Value> credential) {
        /** Requests without a credential are grouped by their address instead. */
        static Line of(int position, int bytes, Value.Struct entry) {
            boolean isAnonymous = entry.get("actor").equals(Value.of(Principal.ANONYMOUS.name()));
            return new Line(
                    position,
                    bytes,
                    entry.get("action"),
                    List.of(entry.get("database"), entry.get(isAnonymous ? "address" : "actor")));
        }
    }

    /** Returns the lines that stay, in the order of the file. */
    static List<Line> keep(List<Line> lines, long bytesMax) {
        List<List<Line>> actions = groups(lines.reversed(), Line::action).stream()
                .map(action -> interleave(groups(action, Line::credential)))
                .toList();
        List<Line> kept = new ArrayList<>();
        long bytes = 0;
        for (Line line : interleave(actions)) {
            bytes += line.bytes;
            if (bytes > bytesMax) {
                break;
            }
            kept.add(line);
        }
        kept.sort(Comparator.comparingInt(Line::position));
        return kept;
    }

    private static Collection<List<Line>> groups(List<Line> lines, Function<Line, ?> key) {
        return lines.stream().collect(Collectors.groupingBy(key)).values();
    }

    /**
     * Interleaves queues by fair queueing: the next line comes from the queue that has had the fewest bytes so far. In
     * a tie, the newest line comes first.
     */
    private static List<Line> interleave(Collection<List<Line>> queues) {
        record Queued(long bytesBefore, Line line) {}
        List<Queued> all = new ArrayList<>();
        for (List<Line> queue : queues) {
            long bytes = 0;
            for (Line line : queue) {
                all.add(new Queued(bytes, line));
                bytes += line.bytes;
            }
        }
        all.sort(Comparator.comparingLong(Queued::bytesBefore).thenComparingInt(queued -> -queued.line.position));
        return all.stream().map(Queued::line).toList();
    }
}
