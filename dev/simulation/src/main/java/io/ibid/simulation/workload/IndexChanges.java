package io.ibid.simulation.workload;

import io.ibid.core.database.Indexing;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** Creates and drops indexes at random during the busy phase. */
public final class IndexChanges {
    private static final List<Path> PATHS =
            List.of(Path.of("x"), Path.of("y"), Path.of("m", "z"), Path.of("n"), Path.of("w"), Path.of("_id"));
    private static final int NAMES = 4;

    private final List<String> collections;
    private final boolean hasSearch;
    private final SplittableRandom random;

    public IndexChanges(long seed, Traffic traffic) {
        this.collections = traffic.collections();
        this.hasSearch = traffic.hasSearch();
        this.random = new SplittableRandom(seed * 53 + 7);
    }

    /**
     * Resumes indexing in a process that has opened its database. The steps are so small that other actions fall
     * between them.
     */
    public void begin(Indexing indexing) {
        indexing.setStepMax(random.nextInt(1, 4));
        indexing.resume();
    }

    /** Creates or drops a random index, and returns a description for the trace. */
    public String change(Indexing indexing) {
        String collection = collections.get(random.nextInt(collections.size()));
        String name = "i" + random.nextInt(NAMES);
        // The result is ignored, since a disk fault may fail the change. The oracles check the indexes on the disk.
        if (random.nextInt(3) == 0) {
            indexing.drop(collection, name, true, failure -> {});
            return "drop " + collection + "." + name;
        }
        List<IndexShape.Key> keys = new ArrayList<>();
        TreeSet<Path> paths = new TreeSet<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            Path path = PATHS.get(random.nextInt(PATHS.size()));
            if (paths.add(path)) {
                keys.add(new IndexShape.Key(path, random.nextBoolean()));
            }
        }
        if (hasSearch) {
            boolean isArray = random.nextInt(3) == 0;
            List<Path> fields = isArray ? List.of(keys.getFirst().path()) : List.copyOf(paths);
            IndexShape.Kind kind = isArray ? IndexShape.Kind.ARRAY : IndexShape.Kind.FULLTEXT;
            indexing.create(IndexShape.inverted(collection, name, kind, fields), random.nextBoolean(), failure -> {});
            return "create " + collection + "." + name + " " + kind + " " + fields;
        }
        indexing.create(
                new IndexShape(collection, name, keys, random.nextInt(4) != 0), random.nextBoolean(), failure -> {});
        return "create " + collection + "." + name + " " + keys;
    }
}
