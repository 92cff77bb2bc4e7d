package io.ibid.bench.libibid;

import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The values of one cost, for each product and round. Confined to one thread. */
final class Comparison {
    private final String row;
    private final String unit;
    private final Map<Product, List<Double>> values = new EnumMap<>(Product.class);

    Comparison(String row, String unit) {
        this.row = row;
        this.unit = unit;
    }

    void add(Product product, double value) {
        values.computeIfAbsent(product, unused -> new ArrayList<>()).add(value);
    }

    /** @param goal the goal for the ratio to RxDB */
    List<Measurement> lines(@Nullable Double goal) {
        return withOthers(rounds().compare(row, Product.RXDB.toString(), 1, unit, Better.LOWER, goal));
    }

    /** Like {@link #lines}, with a goal in the row's unit. */
    List<Measurement> bounded(double bound) {
        return withOthers(rounds().bounded(row, Product.RXDB.toString(), 1, unit, Better.LOWER, bound));
    }

    private List<Measurement> withOthers(Measurement besideRxdb) {
        List<Measurement> lines = new ArrayList<>(List.of(besideRxdb));
        for (Product other : Product.references()) {
            if (other != Product.RXDB) {
                lines.add(rounds().compare(row, other.toString(), other.ordinal(), unit, Better.LOWER, null));
            }
        }
        return lines;
    }

    private Rounds rounds() {
        return Rounds.of(values.values());
    }
}
