package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ibid.core.error.Ablation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Peers that write, sync and fail in virtual time: nothing may be lost, half visible, out of order or different in the end. */
class WorldTest {

    /** Failing disks are what these worlds are made of; their log would fill pages. */
    @BeforeAll
    static void be_quiet() {
        ((Logger) LoggerFactory.getLogger("io.ibid")).setLevel(Level.OFF);
    }

    private static List<World.Report> run(long first, long last) {
        return run(first, last, Climate.USUAL);
    }

    private static List<World.Report> run(long first, long last, Climate climate) {
        List<World.Report> reports = new ArrayList<>();
        Worlds.run(first, last, climate, 0, report -> {
            if (report.violation() != null) {
                fail(report + "\n" + String.join("\n", report.trace()), report.violation());
            }
            reports.add(report);
        });
        return reports;
    }

    @Test
    @Tag("slow")
    void two_hundred_worlds_keep_every_promise_and_a_seed_is_one_run() {
        List<World.Report> reports = run(0, 199);
        assertThat(reports).extracting(World.Report::traceHash).doesNotHaveDuplicates();
        assertThat(run(0, 9)).isEqualTo(reports.subList(0, 10));
    }

    /**
     * Seeds that once broke a promise.
     *
     * <p>700113: a document was written, and evicted by its writer while the write was on its way; the neighbour that got it took
     * the writer to have it, and never sent it back.
     *
     * <p>950147: here it was the claim that was wrong. A peer selected a document by a change of its own that its scope kept from everybody.
     *
     * <p>1920: a sync to disk failed, and a partner was then told of a change that "we have it": the comparison with what was lost had been made
     * before anybody knew.
     *
     * <p>4273: a session on a half-open link ended after the next one had begun, and left a download in scratch for which nobody came.
     *
     * <p>111915: a session was asked what is held while the last unit of the one before was on its way to the disk; see {@link SlowDiskTest}.
     *
     * <p>546: a subscription was called complete because the server whose download was shown in part was no longer connected.
     *
     * <p>204141: a download broke off while one of its queries was still being compared, and went on behind that query's documents.
     */
    @ParameterizedTest
    @ValueSource(longs = {700_113, 950_147, 1_920, 4_273, 111_915, 546, 204_141})
    void what_once_went_wrong_stays_mended(long seed) {
        run(seed, seed);
    }

    /** {@link SyncThresholdTest} has the storms. */
    @Test
    @Tag("slow")
    void worlds_with_tiny_thresholds_and_restored_folders_keep_every_promise() {
        run(0, 29, Climate.USUAL.tiny());
    }

    @Test
    @Tag("slow")
    void a_hundred_storms_break_no_promise() {
        run(0, 99, Climate.STORMY);
    }

    /** Storms that once broke a promise; {@link InterruptionTest} has scenes of that kind. In 806 a corrected clock passes a time again. */
    @ParameterizedTest
    @ValueSource(longs = {299, 388, 733, 806, 1_326, 1_750, 2_022, 2_029, 2_350, 2_669, 2_804, 2_901, 2_951})
    @Tag("slow")
    void what_a_storm_once_broke_stays_mended(long seed) {
        run(seed, seed, Climate.STORMY);
    }

    /**
     * Storms with tiny thresholds that once broke a promise.
     *
     * <p>1355, 2295: anti-entropy compared a query that only a token at commit 0 called complete.
     *
     * <p>2420: a query was compared again while the sender still looked up the last request for it.
     *
     * <p>1270: each comparison asked again for documents that were still in flight, so the unit never ended.
     *
     * <p>3678, 4311: an interrupted backfill stayed staged after its sender had been restored.
     *
     * <p>100770: every anti-entropy round of a session offered again the documents that the remote peer had declined.
     *
     * <p>201770: surplus documents are offered one per page, on a slow disk.
     *
     * <p>913794: an evicted copy and a new document of its id arrived in one unit, and their merge never went back.
     *
     * <p>1010061: a peer commits an INITIAL document, crashes before it publishes it, and later loses it with a restore. The oracle must notice both.
     *
     * <p>1010384: a document is evicted again while its first copy is in flight.
     *
     * <p>1011763: eight lanes ask about two documents at a time, on a slow disk.
     *
     * <p>1011918: a peer cancels its last subscription while one of its writes waits. The workload must leave that write out.
     *
     * <p>1012918: a document leaves one subscription, and the other one that selects it is cancelled before it is sent.
     *
     * <p>1021532: a sync scope closes while an evicted copy is in flight to the server.
     *
     * <p>1036640: anti-entropy repairs a document just as the calm phase ends.
     *
     * <p>1040766: like 913794, and the session ends just after the copy is dropped.
     *
     * <p>1045975: an interrupted backfill stayed staged for the whole session, because only complete queries were left of it.
     *
     * <p>1049903: many evictions invalidate a resume token, and a new subscription overtook the repeated backfill.
     *
     * <p>1056731: a progressive backfill dropped a departure, and then the live lane brought the version before it.
     */
    @ParameterizedTest
    @ValueSource(
            longs = {
                1_270, 1_355, 2_295, 2_420, 3_678, 4_311, 100_770, 201_770, 913_794, 1_010_061, 1_010_384, 1_011_763,
                1_011_918, 1_012_918, 1_021_532, 1_036_640, 1_040_766, 1_045_975, 1_049_903, 1_056_731
            })
    @Tag("slow")
    void storms_with_tiny_thresholds_stay_fixed(long seed) {
        run(seed, seed, Climate.STORMY.tiny());
    }

    @Test
    @Tag("long")
    void thousands_of_worlds_keep_every_promise() {
        run(200, Long.getLong("ibid.seeds", 5_200));
        run(100, 5_000, Climate.STORMY);
    }

    /** Byte for byte, the numbers of commits and the times included. */
    @Test
    void a_trace_is_repeated() {
        List<String> one = new ArrayList<>();
        List<String> other = new ArrayList<>();
        World.run(4, Climate.STORMY, one::add);
        World.run(4, Climate.STORMY, other::add);
        assertThat(one).hasSizeGreaterThan(100).isEqualTo(other);
    }

    @Test
    void a_world_that_goes_wrong_is_found_again_in_a_smaller_one() {
        for (long seed = 0; seed < 20; seed++) {
            World.Report small =
                    Shrinking.shrink(seed, new Climate(0, Ablation.of(Ablation.Switch.HALFUNIT), false), line -> {});
            if (small != null) {
                assertThat(small.violation()).isNotNull();
                assertThat(small.steps())
                        .isLessThan(World.run(Climate.USUAL.plan(seed)).steps());
                return;
            }
        }
        fail("twenty worlds with units in two commits keep every promise");
    }
}
