package io.ibid.cluster.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.SealedFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The time is 100, and the retention 10. */
final class ArchiveRetentionTest {
    private static final long CUTOFF = 90;

    private final Retention retention = new Retention("own", 100, 10);

    @TempDir
    private Path root;

    private static String id(long createdUs) {
        return String.format(Locale.ROOT, "%016d-00000000", createdUs);
    }

    private static Generation generation(
            String timeline, long fromUs, long toUs, boolean hasBase, String previous, long retentionUs) {
        return new Generation(
                id(fromUs),
                timeline,
                previous,
                new Generation.Point(0, fromUs),
                new Generation.Point(0, toUs),
                hasBase,
                retentionUs,
                new TreeMap<>());
    }

    private static Generation based(String timeline, long fromUs, long toUs) {
        return generation(timeline, fromUs, toUs, true, "", 10);
    }

    @Test
    void the_newest_base_before_the_cutoff_stays_with_all_that_follows() {
        List<Generation> all = List.of(
                based("own", 70, 80),
                based("own", 80, 85),
                generation("own", 85, 91, false, id(80), 10),
                based("own", 91, 100));
        assertThat(retention.kept(all, true, CUTOFF)).containsExactlyInAnyOrder(id(80), id(85), id(91));
    }

    @Test
    void a_database_keeps_its_last_base_however_old_until_it_is_dropped() {
        List<Generation> all = List.of(based("own", 1, 2));
        assertThat(retention.kept(all, true, CUTOFF)).containsExactly(id(1));
        assertThat(retention.kept(all, false, CUTOFF)).isEmpty();
        assertThat(retention.kept(List.of(based("own", 1, 90)), false, CUTOFF)).containsExactly(id(1));
    }

    @Test
    void another_timeline_stays_until_it_is_silent_and_this_one_covers_the_retention() {
        Generation own = based("own", 50, 100);
        List<Generation> silent = List.of(based("old", 1, 89), own);
        assertThat(retention.kept(silent, true, CUTOFF)).containsExactly(id(50));
        assertThat(retention.kept(silent, true, 0)).hasSize(2);
        assertThat(retention.kept(List.of(based("old", 1, 2), based("old", 2, 90), own), true, CUTOFF))
                .containsExactlyInAnyOrder(id(2), id(50));
        assertThat(retention.kept(List.of(generation("old", 1, 60, true, "", 40), own), true, CUTOFF))
                .hasSize(2);
        assertThat(retention.kept(List.of(based("old", 1, 2), generation("own", 50, 100, false, "", 10)), true, CUTOFF))
                .hasSize(2);
    }

    /** Runs the retention on an archive with these generations, and returns the ids that are left of each database. */
    private Map<String, Set<String>> run(List<Generation> main, List<Generation> north, boolean hasNorth) {
        SealedFiles files = new SealedFiles(new FolderStore(root), Marker.sealingKey(null));
        main.forEach(new DatabaseFiles(files, "shop", 0)::write);
        north.forEach(new DatabaseFiles(files, "north", 0)::write);
        retention.run(files, "shop", hasNorth ? Map.of("shop", 0, "north", 0) : Map.of("shop", 0));
        Map<String, Set<String>> left = new HashMap<>();
        DatabaseFiles.list(files, DatabaseFiles.DESCRIPTORS).forEach((database, ids) -> left.put(database.id(), ids));
        return left;
    }

    @Test
    void a_drop_does_not_prolong_the_retention() {
        List<Generation> dropped = List.of(based("own", 70, 80), based("own", 80, 92), based("own", 92, 99));
        assertThat(run(List.of(based("own", 70, 100)), dropped, false).get("north"))
                .containsExactly(id(80), id(92));
    }

    @Test
    void a_restore_does_not_prolong_the_retention() {
        List<Generation> all = List.of(based("old", 70, 80), based("old", 80, 97), based("own", 98, 100));
        assertThat(run(all, all, true))
                .isEqualTo(Map.of("shop", Set.of(id(80), id(98)), "north", Set.of(id(80), id(98))));
    }

    @Test
    void a_second_restore_does_not_prolong_the_first_timeline() {
        List<Generation> all = List.of(based("first", 70, 80), based("second", 81, 97), based("own", 98, 100));
        assertThat(run(all, all, true))
                .isEqualTo(Map.of("shop", Set.of(id(81), id(98)), "north", Set.of(id(81), id(98))));
    }

    @Test
    void a_restore_does_not_prolong_a_database_that_was_dropped_before() {
        List<Generation> main = List.of(based("old", 70, 97), based("own", 98, 100));
        assertThat(run(main, List.of(based("old", 70, 80)), false)).containsOnlyKeys("shop");
    }

    @Test
    void the_last_state_of_a_server_stays_after_a_pause_longer_than_the_retention() {
        // The descriptor of an idle database is a little older than that of the main one.
        List<Generation> main = List.of(based("old", 10, 50), based("own", 98, 100));
        assertThat(run(main, List.of(based("old", 10, 48)), false))
                .isEqualTo(Map.of("shop", Set.of(id(10), id(98)), "north", Set.of(id(10))));
    }

    @Test
    void the_last_state_of_a_database_stays_although_the_main_one_was_archived_for_longer() {
        List<Generation> main = List.of(based("old", 10, 50), based("own", 98, 100));
        List<Generation> north = List.of(based("old", 10, 20), based("own", 98, 100));
        assertThat(run(main, north, true).get("north")).containsExactly(id(10), id(98));
    }

    @Test
    void another_timeline_is_trimmed_by_its_own_retention_if_that_is_longer() {
        List<Generation> main = List.of(
                based("old", 40, 50),
                based("old", 50, 70),
                generation("old", 70, 97, true, "", 40),
                based("own", 98, 100));
        assertThat(run(main, List.of(), false).get("shop")).containsExactly(id(50), id(70), id(98));
    }
}
