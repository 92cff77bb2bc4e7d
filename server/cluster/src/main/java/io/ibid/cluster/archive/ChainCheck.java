package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that an archive still has the chain of a write: the newest complete base before it, and the descriptors and
 * segments in between. The check lists the base and the segments, and downloads neither.
 */
final class ChainCheck {
    private ChainCheck() {}

    /** Returns why a restore could not reach a write of a generation, or nothing if the chain is whole. */
    static Optional<String> findLoss(DatabaseFiles files, String generation, long write) {
        try {
            Generation step = files.read(generation);
            requireSegments(files, step, write);
            while (!step.hasBase() && !step.previous().isEmpty()) {
                long last = step.start().write();
                step = files.read(step.previous());
                requireSegments(files, step, last);
            }
            if (!step.hasBase()
                    || files.list(DatabaseFiles.BASES, step.id()).stream().noneMatch(files.files()::isWhole)) {
                throw missing("the base " + files.name(DatabaseFiles.BASES, step.id()));
            }
            return Optional.empty();
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static void requireSegments(DatabaseFiles files, Generation generation, long last) {
        Map<Long, Segment> segments = Segment.list(files, generation.id());
        for (long next = generation.start().write() + 1; next <= last; ) {
            Segment segment = segments.get(next);
            if (segment == null) {
                throw Segment.missing(files, generation.id(), next);
            }
            if (!segment.isWhole(files)) {
                throw missing("the segment " + segment.name());
            }
            next = segment.last() + 1;
        }
    }

    private static IbidException missing(String file) {
        return new IbidException(ErrorCode.STORE_CORRUPT, file + " is missing, or lacks a part");
    }
}
