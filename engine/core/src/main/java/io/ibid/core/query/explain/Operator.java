package io.ibid.core.query.explain;

import io.ibid.core.query.cursor.OperatorStats;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One node of a plan as EXPLAIN and PROFILE show it.
 *
 * @param attributes the operator's details, without {@code #operator}
 * @param rows the estimated number of rows that it returns; NaN if unknown
 * @param children the scans of a union or an intersection, or the inner side of a join
 * @param stats its measured work; null if nothing was measured
 */
public record Operator(
        String name,
        Value.Struct attributes,
        double rows,
        List<Operator> children,
        @Nullable OperatorStats stats) {

    private static final String SEQUENCE = "sequence";

    /** Returns the tree for a pipeline of operators, the source first. */
    public static Value.Struct sequence(List<Operator> operators) {
        return Value.Struct.builder()
                .put("#operator", Value.of(SEQUENCE))
                .put("children", trees(operators))
                .build();
    }

    /** Returns a pipeline of operators as one node of a tree. */
    static Operator sequenceOf(List<Operator> operators) {
        return new Operator(SEQUENCE, Value.Struct.EMPTY, 0, List.copyOf(operators), null);
    }

    private static Value trees(List<Operator> operators) {
        List<Value> trees = new ArrayList<>(operators.size());
        for (Operator operator : operators) {
            trees.add(operator.tree());
        }
        return new Value.Array(trees);
    }

    private Value tree() {
        if (name.equals(SEQUENCE)) {
            return sequence(children);
        }
        Value.Struct.Builder tree = Value.Struct.builder();
        tree.put("#operator", Value.of(name));
        for (int i = 0; i < attributes.size(); i++) {
            tree.put(attributes.name(i), attributes.value(i));
        }
        if (!Double.isNaN(rows)) {
            tree.put("#estimatedRows", Value.of(Math.round(rows)));
        }
        if (!children.isEmpty()) {
            tree.put("children", trees(children));
        }
        if (stats != null) {
            tree.put("#stats", stats.tree());
        }
        return tree.build();
    }
}
