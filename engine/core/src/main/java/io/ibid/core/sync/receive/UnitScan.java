package io.ibid.core.sync.receive;

import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.IncomingUnit.Staged;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One scan of the deltas of consecutive segments. Confined to one thread at a time. */
final class UnitScan implements IncomingUnit.Deltas {
    /** Consecutive deltas of one segment, whose indexes there are their positions in the unit plus {@code shift}. */
    private record Stretch(Segment.Scan segment, int shift) {}

    private final Predicate<Segment> mayHaveCopies;
    private List<Segment> segments;

    /** By the position at which each stretch starts. */
    private final TreeMap<Integer, Stretch> stretches = new TreeMap<>();

    private final List<Segment.Scan> opened = new ArrayList<>();
    private @Nullable Stretch last;
    /** The one segment that keeps a block in memory for {@link #again}. */
    private Segment.@Nullable Scan reread;

    private int segmentIndex;
    private int position;
    private boolean isSegmentFiltered;

    UnitScan(List<Segment> segments, Predicate<Segment> mayHaveCopies) {
        this.segments = segments;
        this.mayHaveCopies = mayHaveCopies;
    }

    /** Lets the scan continue in a list that begins with its present segments. */
    void extendTo(List<Segment> more) {
        segments = more;
    }

    @Override
    public @Nullable Staged next() {
        for (; segmentIndex < segments.size(); segmentIndex++) {
            if (segmentIndex == opened.size()) {
                opened.add(segments.get(segmentIndex).scan());
                isSegmentFiltered = mayHaveCopies.test(segments.get(segmentIndex));
            }
            Segment.Scan segment = opened.get(segmentIndex);
            Staged staged = segment.next();
            if (staged != null) {
                int shift = segment.lastIndex() - position;
                if (last == null || !last.segment.equals(segment) || last.shift != shift) {
                    last = new Stretch(segment, shift);
                    stretches.put(position, last);
                }
                position++;
                return staged;
            }
        }
        return null;
    }

    @Override
    public boolean mayBeCopy() {
        return isSegmentFiltered;
    }

    @Override
    public Staged again(int earlier) {
        Stretch stretch = stretches.floorEntry(earlier).getValue();
        if (reread != null && reread != stretch.segment) {
            reread.releaseEarlier();
        }
        reread = stretch.segment;
        return stretch.segment.get(earlier + stretch.shift);
    }

    @Override
    public void close() {
        opened.clear();
    }
}
