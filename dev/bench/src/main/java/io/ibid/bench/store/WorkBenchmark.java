package io.ibid.bench.store;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Resources;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.bench.side.IbidSide;
import io.ibid.bench.side.PutSizes;
import io.ibid.bench.side.RocksSide;
import io.ibid.bench.side.SqliteSide;
import io.ibid.bench.side.StoreSide;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One kind of work, done by Ibid on each store, by SQLite with either kind of table, and by plain RocksDB.
 *
 * @param work creates the work for each run from its settings
 * @param sqliteGoal the goal for the ratio to the faster SQLite layout
 * @param rocksGoal the goal for the ratio to RocksDB
 */
record WorkBenchmark(
        String name,
        Function<Settings, StoreWork> work,
        @Nullable Double sqliteGoal,
        @Nullable Double rocksGoal) implements Benchmark {

    static final String UNIT = "docs/s";
    private static final int SQLITE_FRAME_BYTES = 4096 + 24;
    static final int SLICES = 4;
    private static final int PROBE_SEED = 77;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        StoreWork job = work.apply(settings);
        Path folder = settings.folder();
        PutSizes sizes = PutSizes.learn(folder.resolve("sample"));
        Documents probes = new Documents(PROBE_SEED);
        DiskFloor rowidFloor = new DiskFloor(folder.resolve("floor-rowid"), commitBytes(job));
        DiskFloor treeFloor = new DiskFloor(folder.resolve("floor-tree"), commitBytes(job));
        try (Resources ours = new Resources();
                SqliteSide rowid = new SqliteSide(folder.resolve("sqlite-rowid"), SqliteSide.Layout.TEXT);
                SqliteSide tree = new SqliteSide(folder.resolve("sqlite-tree"), SqliteSide.Layout.TEXT_WITHOUT_ROWID);
                RocksSide rocks = new RocksSide(folder.resolve("rocksdb"), Profile.SMALL, sizes, false)) {
            List<StoreSide> sides = new ArrayList<>();
            for (StoreVariant store : settings.stores()) {
                sides.add(ours.add(new IbidSide(folder.resolve(store.name("ours")), Profile.SMALL, store)));
            }
            sides.addAll(List.of(rowid, tree, rocks));
            List<Rounds.Side> turns = new ArrayList<>();
            for (StoreSide side : sides) {
                Documents.load(job.loaded(), side::insert);
                side.checkDurability(1);
                turns.add(slice -> {
                    double value = job.measure(side, slice);
                    side.checkDurability(job.threads());
                    if (side == rowid) {
                        rowidFloor.compare(() -> rowid.insertTimed(probes.next(job.commitDocuments())));
                    } else if (side == tree) {
                        treeFloor.compare(() -> tree.insertTimed(probes.next(job.commitDocuments())));
                    }
                    return value;
                });
            }
            Rounds rounds = Rounds.takeOnStores(settings, SLICES, Better.HIGHER, turns);
            int better = rounds.best(Better.HIGHER, sides.indexOf(rowid), sides.indexOf(tree));
            (better == sides.indexOf(rowid) ? rowidFloor : treeFloor).check("SQLite");
            List<Measurement> lines = new ArrayList<>();
            lines.add(rounds.compare(name, "sqlite", better, UNIT, Better.HIGHER, sqliteGoal));
            lines.add(rounds.compare(name, "rocksdb", sides.indexOf(rocks), UNIT, Better.HIGHER, rocksGoal));
            lines.addAll(StoreVariant.compare(
                    settings.stores(), rounds, name, UNIT, Better.HIGHER, StoreVariant.SPEED_GOAL));
            return lines;
        }
    }

    /** Returns the least number of bytes that one commit writes: its documents, and at least a page of SQLite's log. */
    private static int commitBytes(StoreWork job) {
        return Math.max(
                SQLITE_FRAME_BYTES,
                job.commitDocuments()
                        * new Documents(1).next(1).getFirst().json().length());
    }
}
