package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the generations that no restore within the retention needs. A server trims only its own timeline. It deletes
 * another timeline or a dropped database as a whole, once that has been silent for its own retention and this server
 * has archived for a whole one. Used once.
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
        List<Generation> main = own(all.getOrDefault(new DatabaseFiles(files, mainId, 0), List.of()));
        boolean isEstablished =
                main.stream().anyMatch(generation -> generation.hasBase() && generation.createdUs() <= cutoffUs);
        all.forEach((database, generations) -> {
            boolean exists = Objects.equals(existing.get(database.id()), database.drops());
            Set<String> kept = kept(generations, exists, isEstablished);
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

    private List<Generation> own(List<Generation> generations) {
        return generations.stream()
                .filter(generation -> generation.timeline().equals(timeline))
                .toList();
    }

    /**
     * Returns the ids of the generations of one database that stay.
     *
     * @param generations oldest first
     * @param exists whether the server has the database, even if it could not be opened
     * @param isEstablished whether this timeline alone covers the retention
     */
    Set<String> kept(List<Generation> generations, boolean exists, boolean isEstablished) {
        List<Generation> own = exists ? own(generations) : List.of();
        boolean mayDeleteOthers = isEstablished && (!exists || own.stream().anyMatch(Generation::hasBase));
        Set<String> liveTimelines = generations.stream()
                .filter(generation -> generation.end().timeUs() >= Math.min(cutoffUs, nowUs - generation.retentionUs()))
                .map(Generation::timeline)
                .collect(Collectors.toSet());
        String oldestNeeded = own.stream()
                .filter(generation -> generation.hasBase() && generation.createdUs() <= cutoffUs)
                .map(Generation::id)
                .reduce("", (older, newer) -> newer);
        Map<String, Generation> byId =
                generations.stream().collect(Collectors.toMap(Generation::id, generation -> generation));
        Set<String> kept = new HashSet<>();
        for (Generation generation : generations) {
            boolean stays = exists && generation.timeline().equals(timeline)
                    ? generation.id().compareTo(oldestNeeded) >= 0
                            || generation.end().timeUs() > cutoffUs
                    : !mayDeleteOthers || liveTimelines.contains(generation.timeline());
            Generation needed = stays ? generation : null;
            while (needed != null && kept.add(needed.id())) {
                needed = needed.hasBase() ? null : byId.get(needed.previous());
            }
        }
        return kept;
    }
}
