package io.ibid.web.parity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same classes on the JVM and in Wasm, and compares all that they observe. Transcripts that differ stay in
 * target/parity.
 */
@Tag("long")
class WasmParityTest {
    private static final boolean IS_LONG = Boolean.getBoolean("ibid.long");
    private static final int SIMULATIONS = Integer.getInteger("ibid.runs", IS_LONG ? 500 : 5);
    private static final int SIMULATIONS_PER_PROCESS = 50;

    /** A case that generates its inputs ends after this many lines. */
    private static final int LINES = Integer.getInteger("ibid.lines", IS_LONG ? 100_000 : 5_000);

    private static final List<String> DQL = classes("io.ibid.core.query.%sTest", """
            AccessPath AddedFunction SearchFunction
            Advise Explain Expression Function IndexStatement Join JoinOracle JoinPlan LiveSelect Mutation MutationOracle Oracle
            Profile QueryError Select Settings SubscriptionQuery TruthTable function.Pattern function.TextSearch syntax.Parser""");
    private static final List<String> SEARCHES = classes("io.ibid.core.store.%sTest", "SearchOracle SearchPlan");
    private static final List<String> ENCODINGS = classes("io.ibid.core.%sTest", """
            value.BinaryForm value.Bytes value.Cbor value.DocumentId value.FloatText value.Json value.OrderedKey value.OrderedTuple
            value.ValueOrder crdt.DeltaCodec crdt.HybridClock crdt.VersionVector store.record.Record sync.reconcile.HashFilter
            sync.wire.EntryBytes sync.wire.Frame sync.wire.FrameJazzer sync.wire.LinkTerms sync.wire.PlainEntry
            search.SearchQuery search.Tokenizer""");
    private static final List<String> FILES = classes("io.ibid.simulation.disk.%sTest", "SortedDamage SortedPowerCut");
    private static final List<String> LIBRARY =
            classes("io.ibid.web.parity.probe.%sCases", "Collection Miscompilation Number Text");
    private static final List<String> SIMULATOR = classes("io.ibid.web.parity.probe.%sCases", "Simulator");

    private static ProbeBuild probe;

    private static List<String> classes(String pattern, String names) {
        return Stream.of(names.split("\\s+")).map(pattern::formatted).toList();
    }

    @BeforeAll
    static void compile(@TempDir Path classes) throws Exception {
        probe = new ProbeBuild(
                Stream.of(DQL, SEARCHES, ENCODINGS, FILES, LIBRARY, SIMULATOR)
                        .flatMap(List::stream)
                        .toList(),
                classes);
    }

    @AfterAll
    static void close() throws IOException {
        if (probe != null) {
            probe.close();
        }
    }

    @Test
    void the_dql_suite_observes_the_same() throws Exception {
        assertThat(probe.differences(DQL, 0, 1, LINES)).isEmpty();
    }

    @Test
    void searches_through_indexes_observe_the_same() throws Exception {
        assertThat(probe.differences(SEARCHES, 0, 1, LINES)).isEmpty();
    }

    @Test
    void the_encoding_suite_observes_the_same() throws Exception {
        assertThat(probe.differences(ENCODINGS, 0, 1, LINES)).isEmpty();
    }

    @Test
    void the_sorted_files_hold_the_same_after_damage_and_power_cuts() throws Exception {
        assertThat(probe.differences(FILES, 0, 1, LINES)).isEmpty();
    }

    @Test
    void the_class_library_returns_the_same() throws Exception {
        assertThat(probe.differences(LIBRARY, 0, 1, 4 * LINES)).isEmpty();
    }

    @Test
    void simulations_have_the_same_traces_and_frames() throws Exception {
        for (int seed = 0; seed < SIMULATIONS; seed += SIMULATIONS_PER_PROCESS) {
            assertThat(probe.differences(
                            SIMULATOR, seed, Math.min(SIMULATIONS, seed + SIMULATIONS_PER_PROCESS), Integer.MAX_VALUE))
                    .isEmpty();
        }
    }

    @Test
    void a_stack_overflow_stops_the_instance() throws Exception {
        assertThat(probe.node("crash.mjs").output().lines())
                .containsExactly("reported RangeError", "threw RangeError", "threw RangeError");
    }
}
