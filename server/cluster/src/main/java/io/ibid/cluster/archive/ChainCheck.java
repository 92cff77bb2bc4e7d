package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that an archive still has the chain of a write: the newest complete base before it, and the descriptors and
 * segments in between. The check sees the names and sizes of the base and the segments, and downloads neither.
 */
final class ChainCheck {
    /** The files that a restore of a write would download, and the number of descriptors that lead to them. */
    record Chain(SealedFiles.Listed base, List<Segment> segments, int descriptors) {}

    private ChainCheck() {}

    /** Returns why a restore could not reach a write of a generation, or nothing if the chain is whole. */
    static Optional<String> findLoss(DatabaseFiles files, String generation, long write) {
        try {
            Chain unused = list(files, generation, write);
            return Optional.empty();
        } catch (IbidException e) {
            return Optional.of(damageIn(e));
        }
    }

    /** Returns the message of a failure that reports damage, and throws any other. */
    static String damageIn(IbidException failure) {
        if (failure.code() != ErrorCode.STORE_CORRUPT) {
            throw failure;
        }
        return String.valueOf(failure.getMessage());
    }

    /** @throws IbidException {@code store/corrupt}, naming a file that is missing or truncated */
    static Chain list(DatabaseFiles files, String generation, long write) {
        Generation step = files.read(generation);
        List<Segment> segments = segmentsOf(files, step, write);
        int descriptors = 1;
        while (!step.hasBase() && !step.previous().isEmpty()) {
            long last = step.start().write();
            step = files.read(step.previous());
            descriptors++;
            segments.addAll(segmentsOf(files, step, last));
        }
        return new Chain(baseOf(files, step), segments, descriptors);
    }

    /** @throws IbidException {@code store/corrupt} if the base is missing or truncated */
    static SealedFiles.Listed baseOf(DatabaseFiles files, Generation generation) {
        List<SealedFiles.Listed> found =
                generation.hasBase() ? files.list(DatabaseFiles.BASES, generation.id()) : List.of();
        return found.stream()
                .filter(files.files()::isWhole)
                .findFirst()
                .orElseThrow(() -> missing("the base " + files.name(DatabaseFiles.BASES, generation.id())));
    }

    private static List<Segment> segmentsOf(DatabaseFiles files, Generation generation, long last) {
        List<Segment> needed = new ArrayList<>();
        long next = generation.start().write() + 1;
        Map<Long, Segment> segments = next > last ? Map.of() : Segment.list(files, generation.id());
        while (next <= last) {
            Segment segment = segments.get(next);
            if (segment == null) {
                throw Segment.missing(files, generation.id(), next);
            }
            if (!segment.isWhole(files)) {
                throw missing("the segment " + segment.name());
            }
            needed.add(segment);
            next = segment.last() + 1;
        }
        return needed;
    }

    private static IbidException missing(String file) {
        return new IbidException(ErrorCode.STORE_CORRUPT, file + " is missing, truncated, or lacks a part");
    }
}
