package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the generations that no restore within the retention needs. Every timeline of every database is trimmed to
 * its newest base before the cutoff, so neither a drop nor a restore prolongs the life of erased data. Used once.
 *
 * <p>Another server's timeline, or that of a dropped database, loses that last base too once it is superseded: it has
 * ended before the cutoff, and a timeline with a base before the cutoff has outlived it by more than two upkeep
 * intervals. For a dropped database, the timelines of the main one count.
 */
final class Retention {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    private final String timeline;
    private final long nowUs;
    private final long cutoffUs;

    Retention(String timeline, long nowUs, long retentionUs) {
        this.timeline = timeline;
        this.nowUs = nowUs;
        this.cutoffUs = nowUs - retentionUs;
    }

    /** @param existing how often each of the server's databases was dropped, by id */
    void run(SealedFiles files, String mainId, Map<String, Integer> existing) {
        Map<DatabaseFiles, List<Generation>> all = new LinkedHashMap<>();
        DatabaseFiles.list(files, DatabaseFiles.DESCRIPTORS)
                .forEach((database, ids) -> all.put(database, read(database, ids)));
        List<Generation> main = all.getOrDefault(new DatabaseFiles(files, mainId, 0), List.of());
        all.forEach((database, generations) -> {
            boolean exists = Objects.equals(existing.get(database.id()), database.drops());
            Set<String> kept = kept(generations, exists, supersededBeforeUs(exists ? generations : main));
            for (Generation generation : generations) {
                if (!kept.contains(generation.id())) {
                    // The descriptor goes last, so that the next run completes an interrupted deletion.
                    for (String kind :
                            List.of(DatabaseFiles.BASES, DatabaseFiles.SEGMENTS, DatabaseFiles.DESCRIPTORS)) {
                        database.delete(kind, generation.id());
                    }
                }
            }
        });
    }

    /** Returns the generations, oldest first; none if one is damaged, because it may need any of the others. */
    private static List<Generation> read(DatabaseFiles database, SortedSet<String> ids) {
        try {
            return ids.stream().map(database::read).toList();
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            LOG.warn(
                    "The archive of the database {} is not trimmed until this descriptor is deleted, together with the"
                            + " objects of its generation under bases/ and segments/: {}",
                    database.id(),
                    e.getMessage());
            return List.of();
        }
    }

    /**
     * Returns the time before which a timeline must have ended to be superseded. The lead is two upkeep intervals,
     * because an idle database rewrites its descriptor only once in each, and so may seem to have ended earlier.
     */
    private long supersededBeforeUs(List<Generation> generations) {
        return byTimeline(generations).stream()
                .filter(history -> !newestBase(history, cutoffUs).isEmpty())
                .mapToLong(history -> Math.min(
                        cutoffUs,
                        endUs(history) - 2 * ArchiveSettings.upkeepIntervalUs(max(history, Generation::retentionUs))))
                .max()
                .orElse(Long.MIN_VALUE);
    }

    /**
     * Returns the ids of the generations of one database that stay.
     *
     * @param generations oldest first
     * @param exists whether the server has the database, even if it could not be opened
     * @param supersededBeforeUs no restore within the retention chooses a timeline that has ended before this time
     */
    Set<String> kept(List<Generation> generations, boolean exists, long supersededBeforeUs) {
        boolean mayDeleteOthers =
                !exists || generations.stream().anyMatch(own -> own.timeline().equals(timeline) && own.hasBase());
        Map<String, Generation> byId =
                generations.stream().collect(Collectors.toMap(Generation::id, generation -> generation));
        Set<String> kept = new HashSet<>();
        for (List<Generation> history : byTimeline(generations)) {
            boolean isOwn = exists && history.getFirst().timeline().equals(timeline);
            long fromUs = isOwn ? cutoffUs : Math.min(cutoffUs, nowUs - max(history, Generation::retentionUs));
            if (!isOwn && mayDeleteOthers && endUs(history) < Math.min(fromUs, supersededBeforeUs)) {
                continue;
            }
            String oldestNeeded = newestBase(history, fromUs);
            for (Generation generation : history) {
                boolean stays = generation.id().compareTo(oldestNeeded) >= 0
                        || generation.end().timeUs() > fromUs;
                Generation needed = stays ? generation : null;
                while (needed != null && kept.add(needed.id())) {
                    needed = needed.hasBase() ? null : byId.get(needed.previous());
                }
            }
        }
        return kept;
    }

    private static Collection<List<Generation>> byTimeline(List<Generation> generations) {
        return generations.stream()
                .collect(Collectors.groupingBy(Generation::timeline))
                .values();
    }

    /** Returns the id of the last generation that had begun with a base at a time, or an empty string. */
    private static String newestBase(List<Generation> history, long timeUs) {
        return history.stream()
                .filter(generation -> generation.hasBase() && generation.createdUs() <= timeUs)
                .map(Generation::id)
                .reduce("", (older, newer) -> newer);
    }

    private static long endUs(List<Generation> history) {
        return max(history, generation -> generation.end().timeUs());
    }

    private static long max(List<Generation> history, ToLongFunction<Generation> field) {
        return history.stream().mapToLong(field).max().orElseThrow();
    }
}
