package io.ibid.bench.store;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Resources;
import io.ibid.bench.Settings;
import io.ibid.bench.side.SchemaPair;
import java.io.IOException;
import java.util.List;

/** The work of one row of the store, with and without a schema. */
record SchemaWorkBenchmark(WorkBenchmark row) implements Benchmark {
    @Override
    public String name() {
        return SchemaPair.nameOf(row.name());
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        StoreWork job = row.work().apply(settings);
        try (Resources resources = new Resources()) {
            SchemaPair pair = SchemaPair.open(settings, resources);
            pair.sides().forEach(side -> Documents.load(job.loaded(), side::insert));
            Measurement line = pair.compare(
                    row.name(), WorkBenchmark.UNIT, WorkBenchmark.SLICES, side -> slice -> job.measure(side, slice));
            pair.sides().forEach(side -> side.checkDurability(job.threads()));
            return List.of(line);
        }
    }
}
