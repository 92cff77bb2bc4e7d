package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.ReadAhead;
import io.ibid.core.env.Blobs;
import io.ibid.core.storage.Batch;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the writes of a path without a gap in order, and fetches their segments ahead. It keeps the names of one
 * generation's segments in memory. Confined to one thread.
 */
final class WriteCursor implements AutoCloseable {
    private final ReplayPath path;
    private final @Nullable Blobs blobs;

    /** The last write that was read. */
    private Stamp stamp;

    private int index;

    /** The segments of the stretch at {@link #index}; null before the first is needed. */
    private @Nullable Segments segments;

    /**
     * @param start a state on the path, after which the reading begins
     * @param blobs receives the files of attachments; null to skip them
     */
    WriteCursor(ReplayPath path, Stamp start, @Nullable Blobs blobs) {
        this.path = path;
        this.stamp = start;
        this.blobs = blobs;
    }

    Stamp stamp() {
        return stamp;
    }

    /** Returns a generation that has the state {@link #stamp}. */
    Generation generation() {
        return path.generation(hasNext() ? index : path.stretches().size() - 1);
    }

    boolean hasNext() {
        return stamp.write() < path.last().end().write();
    }

    /**
     * Passes the operations of the next write to a visitor.
     *
     * @throws io.ibid.core.error.IbidException {@code store/corrupt}, naming a damaged or missing segment. The visitor
     *     may have seen a part of the write
     */
    void next(Consumer<Batch.Operation> visitor) {
        while (stamp.write() >= path.stretches().get(index).end().write()) {
            close();
            index++;
        }
        if (segments == null) {
            segments = new Segments(path.stretches().get(index));
        }
        stamp = segments.readerOfNextWrite().next(visitor);
    }

    private final class Segments {
        private final String generation;
        private final Iterator<Segment> upcoming;
        private final ReadAhead downloads;
        private @Nullable SegmentReader reader;

        Segments(Stretch stretch) {
            this.generation = stretch.generation().id();
            List<Segment> needed =
                    needed(Segment.list(path.files(), generation), stretch.end().write());
            this.upcoming = needed.iterator();
            this.downloads = new ReadAhead(
                    path.files().files(), needed.stream().map(Segment::file).iterator());
        }

        /** Returns the consecutive segments from that of the next write on, up to a write or the first missing one. */
        private List<Segment> needed(NavigableMap<Long, Segment> all, long last) {
            Map.Entry<Long, Segment> first = all.floorEntry(stamp.write() + 1);
            if (first == null || first.getValue().last() <= stamp.write()) {
                return List.of();
            }
            return Stream.iterate(
                            first.getValue(),
                            segment -> segment != null && segment.first() <= last,
                            segment -> all.get(segment.last() + 1))
                    .toList();
        }

        SegmentReader readerOfNextWrite() {
            if (reader == null || !reader.hasNext()) {
                if (!upcoming.hasNext()) {
                    throw Segment.missing(path.files(), generation, stamp.write() + 1);
                }
                Segment segment = upcoming.next();
                reader = new SegmentReader(
                        segment, downloads.next(), stamp.position().commit(), blobs);
                for (long write = segment.first(); write <= stamp.write(); write++) {
                    Stamp unused = reader.next(operation -> {});
                }
            }
            return reader;
        }
    }

    /** Ends the downloads. */
    @Override
    public void close() {
        if (segments != null) {
            segments.downloads.close();
            segments = null;
        }
    }
}
