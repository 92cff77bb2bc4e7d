package io.ibid.bench.query;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Resources;
import io.ibid.bench.Settings;
import io.ibid.bench.side.SchemaPair;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The statements of the suite {@code query}, with and without a schema. Both sides must return the same results. */
record SchemaQueryBenchmark(String name, int documents) implements Benchmark {
    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        try (Resources resources = new Resources()) {
            SchemaPair pair = SchemaPair.open(settings, resources);
            pair.sides().forEach(side -> QueryWork.load(side, documents));
            List<String> ids = Documents.loadedIds(documents);
            List<Measurement> lines = new ArrayList<>();
            for (QueryBenchmark row : QueryBenchmarks.statements()) {
                QueryWork job = row.work().apply(ids);
                TreeMap<Integer, Long> checksums = new TreeMap<>();
                lines.add(pair.compare(
                        row.name(), job.unit(), row.slices(), side -> slice -> row.rate(job, side, slice, checksums)));
            }
            return lines;
        }
    }
}
