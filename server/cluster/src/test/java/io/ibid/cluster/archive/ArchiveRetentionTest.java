package io.ibid.cluster.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.SealedFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The uptime is 100, and the retention 10. A generation is named by its first uptime, and has a write for each later one. */
final class ArchiveRetentionTest {
    private static final DatabaseKey MAIN = new DatabaseKey("shop", 0);
    private static final DatabaseKey NORTH = new DatabaseKey("north", 0);

    @TempDir
    private Path root;

    private final Map<String, Lineage> lineages = new HashMap<>();
    private final List<Abandonment> abandoned = new ArrayList<>();
    private Set<DatabaseKey> existing = Set.of(MAIN, NORTH);
    private long retentionOfWriter = 10;
    private boolean isClosed = true;

    private SealedFiles files() {
        return new SealedFiles(new FolderStore(root), Marker.sealingKey(null));
    }

    private static Position at(long write) {
        return new Position(write, write, write);
    }

    /** Declares a run that has branched from another one after a write. */
    private void fork(String run, String parent, long write) {
        lineages.put(run, lineageOf(parent).continuedBy(run, at(write)));
    }

    private Lineage lineageOf(String run) {
        return lineages.getOrDefault(run, Lineage.UNKNOWN.continuedBy(run, Position.ORIGIN));
    }

    private static String id(long fromUs) {
        return String.format(Locale.ROOT, "%016d-00000000", fromUs);
    }

    private void archive(DatabaseKey database, String run, long fromUs, long toUs, boolean hasBase, String previous) {
        // The wall clock runs backwards, because it must not matter.
        new DatabaseFiles(files(), database)
                .write(new Generation(
                        id(fromUs),
                        lineageOf(run),
                        "timeline",
                        previous,
                        new Generation.Bound(at(fromUs), 1_000 - fromUs, fromUs),
                        new Generation.Bound(at(toUs), 1_000 - toUs, toUs),
                        hasBase,
                        isClosed,
                        retentionOfWriter,
                        new TreeMap<>()));
    }

    private void based(DatabaseKey database, String run, long fromUs, long toUs) {
        archive(database, run, fromUs, toUs, true, "");
    }

    private Branches branches() {
        return new Survey(MAIN.id()).read(files(), Survey.Depth.EXACT);
    }

    private void abandon(String run, long uptimeUs) {
        abandoned.clear();
        abandoned.add(new Abandonment(branches().ofRun(run), uptimeUs));
    }

    private List<Long> kept(DatabaseKey database) {
        Branches branches = branches();
        List<DatabaseFiles.Owner> expired = new Retention(branches, "own", existing, abandoned, 100, 10).expired();
        return branches.history(database).generations().stream()
                .filter(generation -> !expired.contains(new DatabaseFiles.Owner(database, generation.id())))
                .map(Generation::createdUs)
                .toList();
    }

    @Test
    void the_expiry_of_a_dropped_database_hides_no_change_from_an_abandonment() {
        based(MAIN, "own", 10, 20);
        based(NORTH, "own", 11, 50);
        abandon("own", 60);

        new DatabaseFiles(files(), NORTH).delete(DatabaseFiles.DESCRIPTORS, id(11));
        assertThat(Abandonment.of(branches().ofRun("own"), abandoned)).isNotNull();

        based(MAIN, "own", 10, 21);
        assertThat(Abandonment.of(branches().ofRun("own"), abandoned)).isNull();
    }

    @Test
    void the_newest_base_before_the_cutoff_stays_with_all_that_follows() {
        based(MAIN, "own", 70, 80);
        based(MAIN, "own", 80, 85);
        archive(MAIN, "own", 85, 91, false, id(80));
        based(MAIN, "own", 91, 100);
        assertThat(kept(MAIN)).containsExactly(80L, 85L, 91L);
    }

    @Test
    void a_database_keeps_its_last_base_however_old_until_it_is_dropped() {
        based(MAIN, "own", 1, 100);
        based(NORTH, "own", 1, 2);
        assertThat(kept(NORTH)).containsExactly(1L);
        existing = Set.of(MAIN);
        assertThat(kept(NORTH)).isEmpty();
        based(NORTH, "own", 1, 91);
        assertThat(kept(NORTH)).containsExactly(1L);
    }

    @Test
    void a_dropped_database_that_was_not_closed_may_have_been_idle_for_half_the_retention() {
        isClosed = false;
        existing = Set.of(MAIN);
        based(MAIN, "own", 1, 100);
        based(NORTH, "own", 1, 85);
        assertThat(kept(NORTH)).isEmpty();
        based(NORTH, "own", 1, 86);
        assertThat(kept(NORTH)).containsExactly(1L);
    }

    @Test
    void a_drop_does_not_prolong_the_retention() {
        existing = Set.of(MAIN);
        based(MAIN, "own", 70, 100);
        based(NORTH, "own", 70, 80);
        based(NORTH, "own", 80, 92);
        based(NORTH, "own", 92, 99);
        assertThat(kept(NORTH)).containsExactly(80L, 92L);
    }

    @Test
    void restores_do_not_prolong_the_retention() {
        fork("second", "first", 80);
        fork("own", "second", 97);
        for (DatabaseKey database : existing) {
            based(database, "first", 70, 80);
            based(database, "second", 81, 97);
            based(database, "own", 98, 100);
        }
        assertThat(kept(MAIN)).containsExactly(81L, 98L);
        assertThat(kept(NORTH)).containsExactly(81L, 98L);
    }

    @Test
    void a_restore_does_not_prolong_a_database_that_was_dropped_before() {
        existing = Set.of(MAIN);
        fork("own", "old", 97);
        based(MAIN, "old", 70, 97);
        based(MAIN, "own", 98, 100);
        based(NORTH, "old", 70, 80);
        assertThat(kept(NORTH)).isEmpty();
    }

    @Test
    void the_last_base_stays_until_the_one_after_a_gap_is_complete() {
        fork("own", "old", 2);
        based(MAIN, "old", 1, 2);
        archive(MAIN, "own", 50, 100, false, "");
        assertThat(kept(MAIN)).containsExactly(1L, 50L);
    }

    @Test
    void a_branch_with_changes_of_its_own_stays_until_one_retention_after_it_is_abandoned() {
        fork("own", "old", 5);
        based(MAIN, "old", 1, 10);
        based(MAIN, "old", 10, 20);
        based(MAIN, "own", 50, 100);
        assertThat(kept(MAIN)).containsExactly(10L, 50L);
        abandon("old", 91);
        assertThat(kept(MAIN)).containsExactly(10L, 50L);
        abandon("old", 90);
        assertThat(kept(MAIN)).containsExactly(50L);

        based(MAIN, "old", 10, 21);
        assertThat(kept(MAIN))
                .as("after a change that the operator has not seen")
                .containsExactly(10L, 50L);
    }

    @Test
    void a_branch_stays_whole_if_only_a_further_database_has_changes_of_its_own() {
        fork("own", "old", 20);
        based(MAIN, "old", 1, 20);
        based(NORTH, "old", 1, 21);
        based(MAIN, "own", 50, 100);
        based(NORTH, "own", 50, 100);
        assertThat(kept(MAIN)).containsExactly(1L, 50L);
        assertThat(kept(NORTH)).containsExactly(1L, 50L);
    }

    @Test
    void another_branch_is_trimmed_by_its_own_retention_if_that_is_longer() {
        fork("own", "old", 45);
        based(MAIN, "own", 89, 100);
        retentionOfWriter = 40;
        based(MAIN, "old", 40, 50);
        based(MAIN, "old", 50, 70);
        based(MAIN, "old", 70, 97);
        assertThat(kept(MAIN)).containsExactly(50L, 70L, 89L);
    }
}
