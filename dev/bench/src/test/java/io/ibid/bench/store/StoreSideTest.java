package io.ibid.bench.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Documents;
import io.ibid.bench.Documents.Document;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.side.IbidSide;
import io.ibid.bench.side.PutSizes;
import io.ibid.bench.side.RocksSide;
import io.ibid.bench.side.SqliteSide;
import io.ibid.bench.side.StoreSide;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

final class StoreSideTest {

    @TempDir
    Path folder;

    @TestFactory
    Stream<DynamicTest> every_side_does_the_work_and_proves_its_durability() {
        PutSizes sizes = PutSizes.learn(folder.resolve("sample"));
        return Stream.of(
                DynamicTest.dynamicTest("Ibid", () -> use(new IbidSide(folder.resolve("ours"), Profile.SMALL))),
                DynamicTest.dynamicTest(
                        "SQLite with rowid",
                        () -> use(new SqliteSide(folder.resolve("rowid"), SqliteSide.Layout.TEXT))),
                DynamicTest.dynamicTest(
                        "SQLite without",
                        () -> use(new SqliteSide(folder.resolve("tree"), SqliteSide.Layout.TEXT_WITHOUT_ROWID))),
                DynamicTest.dynamicTest(
                        "RocksDB", () -> use(new RocksSide(folder.resolve("rocks"), Profile.SERVER, sizes, false))));
    }

    private static void use(StoreSide side) {
        try (side) {
            List<Document> documents = new Documents(7).next(20);
            side.insert(documents);
            side.update(documents.get(3).id(), 5);
            assertThat(side.select(documents.get(3).id())).isEqualTo(Documents.FIELDS);
            side.delete(List.of(documents.get(3).id(), documents.get(4).id()));
            assertThatThrownBy(() -> side.select(documents.get(3).id())).isInstanceOf(BenchmarkFailure.class);
            side.checkDurability(1);
        }
    }

    @Test
    void a_store_that_syncs_less_than_it_acknowledges_fails_its_row() {
        StoreSide.checkSyncs("it", 100, 100, 1);
        StoreSide.checkSyncs("it", 100, 13, 8);
        assertThatThrownBy(() -> StoreSide.checkSyncs("it", 100, 99, 1)).isInstanceOf(BenchmarkFailure.class);
        assertThatThrownBy(() -> StoreSide.checkSyncs("it", 100, 12, 8))
                .hasMessageContaining("100")
                .hasMessageContaining("12");
    }

    @Test
    @Tag("long")
    void a_row_gives_one_line_for_each_reference() throws IOException, InterruptedException {
        WorkBenchmark row = new WorkBenchmark("store/test", settings -> new StoreWork.Update(2, 500, 100), 0.7, null);
        List<Measurement> lines = row.run(Settings.trial(folder));
        assertThat(lines).extracting(Measurement::reference).containsExactly("sqlite", "rocksdb");
        assertThat(lines).allSatisfy(line -> assertThat(line.ratio()).isPositive());
    }
}
