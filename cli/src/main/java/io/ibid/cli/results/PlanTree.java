package io.ibid.cli.results;

import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** Draws a query plan as a tree with one operator per line, each followed by its attributes. */
final class PlanTree {
    private static final String OPERATOR = "#operator";

    private final List<String> lines = new ArrayList<>();

    private PlanTree() {}

    /** Returns whether a value is a plan, or a part of one. */
    static boolean isPlan(Value value) {
        return value instanceof Value.Struct node && node.get(OPERATOR) instanceof Value.Text;
    }

    static List<String> lines(Value.Struct plan) {
        PlanTree tree = new PlanTree();
        tree.add(plan, "", "");
        return tree.lines;
    }

    private void add(Value.Struct node, String first, String rest) {
        List<Value.Struct> children = new ArrayList<>();
        StringBuilder line = new StringBuilder(first).append(Cells.text(node.get(OPERATOR)));
        StringBuilder measured = new StringBuilder();
        for (int i = 0; i < node.size(); i++) {
            Value value = node.value(i);
            if (isPlan(value)) {
                children.add((Value.Struct) value);
            } else if (value instanceof Value.Array array
                    && !array.elements().isEmpty()
                    && array.elements().stream().allMatch(PlanTree::isPlan)) {
                array.elements().forEach(child -> children.add((Value.Struct) child));
            } else {
                String shown = PlanDetail.of(node.name(i), value);
                (node.name(i).startsWith("#") ? measured : line)
                        .append(shown.isEmpty() ? "" : "  ")
                        .append(shown);
            }
        }
        lines.add(line.append(measured).toString());
        for (int i = 0; i < children.size(); i++) {
            boolean isLast = i == children.size() - 1;
            add(children.get(i), rest + (isLast ? "└─ " : "├─ "), rest + (isLast ? "   " : "│  "));
        }
    }
}
