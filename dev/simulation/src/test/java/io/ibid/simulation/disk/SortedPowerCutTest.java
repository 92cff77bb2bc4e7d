package io.ibid.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.simulation.disk.CrashRun.Sabotage;
import io.ibid.simulation.disk.SimulatedFolder.Operation;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@link CrashRun}, and shows that it notices a missing fsync and steps in the wrong order. */
@Tag("slow")
class SortedPowerCutTest {
    private static final int CUTS = Integer.getInteger("ibid.cuts", Boolean.getBoolean("ibid.long") ? 100_000 : 2_000);

    private final ThresholdCoverage coverage = new ThresholdCoverage();

    @Test
    void no_power_cut_loses_an_acknowledged_write() {
        int cuts = 0;
        // So few seeds may miss a side of a threshold by chance, and then further ones run.
        for (long seed = 0;
                cuts < (coverage.gaps(ThresholdGroup.TABLE.members()).isEmpty() ? CUTS : 5 * CUTS);
                seed++) {
            cuts += new CrashRun(seed, Sabotage.NONE).run(coverage);
        }
        assertThat(coverage.gaps(ThresholdGroup.TABLE.members())).isEmpty();
    }

    /** In this run the journal cannot be deleted while it has an unwritten entry, and a sync and a power cut follow. */
    @Test
    void a_failed_deletion_of_the_journal_leads_to_no_report_of_lost_commits() {
        assertThat(new CrashRun(7, Sabotage.NONE).run(coverage)).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"FSYNC, .table", "FSYNC, .wal", "FSYNC, manifest-a", "FSYNC, manifest-b", "FSYNC_FOLDER, ''"})
    void a_dropped_fsync_is_caught(Operation dropped, String suffix) {
        assertCaught((folder, operation, file) -> operation != dropped || !file.endsWith(suffix));
    }

    @Test
    void a_merge_that_writes_the_manifest_before_it_fsyncs_its_table_is_caught() {
        assertCaught((folder, operation, file) -> {
            if (operation == Operation.FSYNC && file.startsWith("manifest")) {
                folder.forceFiles(SortedPowerCutTest::isMerged);
            }
            return operation != Operation.FSYNC || !isMerged(file);
        });
    }

    @Test
    void a_merge_that_deletes_its_inputs_before_it_fsyncs_the_manifest_is_caught() {
        AtomicBoolean isCommitting = new AtomicBoolean();
        assertCaught((folder, operation, file) -> {
            if (file.startsWith("manifest")) {
                return operation != Operation.FSYNC || !isCommitting.get();
            }
            if (operation == Operation.WRITE && isCommitting.getAndSet(false)) {
                folder.forceFiles(name -> name.startsWith("manifest"));
            }
            isCommitting.compareAndSet(false, operation == Operation.FSYNC && isMerged(file));
            return true;
        });
    }

    /** The two numbers in the name of a flushed table are equal. */
    private static boolean isMerged(String file) {
        return file.endsWith(".table") && !file.matches("([0-9]+)-\\1\\.table");
    }

    private void assertCaught(Sabotage sabotage) {
        assertThatThrownBy(() -> {
                    for (long seed = 0; seed < 20; seed++) {
                        new CrashRun(seed, sabotage).run(coverage);
                    }
                })
                .hasMessageContaining("power cut");
    }
}
