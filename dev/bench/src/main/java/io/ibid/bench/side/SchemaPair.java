package io.ibid.bench.side;

import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Resources;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** Two databases that do the same work in turns, one with a schema and one without. */
public record SchemaPair(Settings settings, List<IbidSide> sides) {
    /** A schema may cost a tenth. */
    private static final double GOAL = 0.9;

    public static SchemaPair open(Settings settings, Resources resources) {
        StoreVariant store = settings.stores().getFirst();
        IbidSide declared = resources.add(new IbidSide(settings.folder().resolve("declared"), Profile.SMALL, store));
        declared.declare();
        IbidSide plain = resources.add(new IbidSide(settings.folder().resolve("plain"), Profile.SMALL, store));
        return new SchemaPair(settings, List.of(declared, plain));
    }

    /** Returns the name in the suite {@code schema} for a row of another suite. */
    public static String nameOf(String row) {
        return "schema" + row.substring(row.indexOf('/'));
    }

    /** Measures a rate on both sides, and compares the one with the schema to the other. */
    public Measurement compare(String row, String unit, int slices, Function<IbidSide, Rounds.Side> work)
            throws IOException, InterruptedException {
        return Rounds.take(
                        settings,
                        slices,
                        Better.HIGHER,
                        sides.stream().map(work).toList())
                .compare(nameOf(row), "no-schema", 1, unit, Better.HIGHER, GOAL);
    }
}
