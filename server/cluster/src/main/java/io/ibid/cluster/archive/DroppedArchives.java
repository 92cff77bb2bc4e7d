package io.ibid.cluster.archive;

import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires the archives of a cluster's dropped databases, which have no leader. The leader of the first database does so, by that database's uptime. Confined to the upkeep thread.
 */
record DroppedArchives(ArchiveSession session, RecordingStorage main, Supplier<ControlState> catalog) {
    private static final Logger LOG = LoggerFactory.getLogger(DroppedArchives.class);

    /**
     * @param sinceUs the uptime since which the cluster has lacked the database, and nobody has written its archive
     * @param lastUptimeUs the database's own last uptime, which any writer raises
     */
    private record Absence(long sinceUs, long lastUptimeUs) {}

    /** @param hasOtherBranches whether another cluster's branch stays, which may have the databases that this one lacks */
    void expire(SealedFiles files, boolean hasOtherBranches) {
        Map<DatabaseKey, Absence> known = main.read(DroppedArchives::storedIn);
        Map<DatabaseKey, Absence> absent = new HashMap<>();
        long nowUs = session.clock().uptimeUs();
        for (DatabaseKey database : hasOtherBranches ? Set.<DatabaseKey>of() : absentDatabases(files)) {
            Branches branches = Survey.ofOnly(database).read(files, Survey.Depth.EXACT);
            Absence absence = known.get(database);
            if (absence == null || absence.lastUptimeUs() < branches.uptimeUs()) {
                absence = new Absence(nowUs, branches.uptimeUs());
            } else {
                session.requireLeading();
                expire(branches, nowUs - absence.sinceUs());
            }
            absent.put(database, absence);
        }
        if (!absent.equals(known)) {
            main.tryWriteOwn(storing(absent), false);
        }
    }

    private Set<DatabaseKey> absentDatabases(SealedFiles files) {
        Set<DatabaseKey> found = new HashSet<>();
        files.forEachListed(DatabaseFiles.DESCRIPTORS, "", file -> {
            DatabaseFiles.Owner owner = DatabaseFiles.ownerOf(file.name());
            if (owner != null) {
                found.add(owner.database());
            }
        });
        ControlState state = catalog.get();
        state.databases()
                .forEach(database -> found.remove(new DatabaseKey(
                        database.id(), state.drops().getOrDefault(database.id().toLowerCase(Locale.ROOT), 0))));
        return found;
    }

    private void expire(Branches branches, long absentUs) {
        History history = branches.main();
        DatabaseFiles files = history.files();
        long retentionUs = session.settings().retentionUs();
        if (absentUs >= retentionUs) {
            LOG.info("Deleting the dropped database {} from the archive, because its retention has passed", files.id());
            files.files().deleteIf(ArchiveSupervisor.announcementOf(files.key()) + "/", any -> true);
            history.unreadable().keySet().forEach(files::deleteGeneration);
            history.generations().reversed().forEach(generation -> files.deleteGeneration(generation.id()));
        } else if (!branches.tips().isEmpty()) {
            // Data that was erased before the drop must not stay longer for it.
            new Retention(
                            branches,
                            branches.tips().getFirst().run(),
                            Set.of(files.key()),
                            List.of(),
                            branches.uptimeUs() + absentUs,
                            retentionUs)
                    .expired()
                    .forEach(expired -> files.deleteGeneration(expired.generation()));
        }
    }

    private static Batch storing(Map<DatabaseKey, Absence> all) {
        ByteWriter out = new ByteWriter().varint(all.size());
        all.forEach((database, absence) -> out.text(database.id())
                .varint(database.drops())
                .varint(absence.sinceUs())
                .varint(absence.lastUptimeUs()));
        Batch batch = new Batch();
        batch.put(ArchiveKeys.DROPPED, out.toByteArray());
        return batch;
    }

    private static Map<DatabaseKey, Absence> storedIn(Snapshot store) {
        Map<DatabaseKey, Absence> all = new HashMap<>();
        byte[] bytes = store.get(ArchiveKeys.DROPPED);
        if (bytes != null) {
            ByteReader in = new ByteReader(bytes);
            for (int left = in.count(4); left > 0; left--) {
                all.put(
                        new DatabaseKey(in.text(), in.varint(Integer.MAX_VALUE)),
                        new Absence(in.varint(), in.varint()));
            }
        }
        return all;
    }
}
