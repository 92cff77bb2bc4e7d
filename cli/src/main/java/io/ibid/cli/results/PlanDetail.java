package io.ibid.cli.results;

import io.ibid.core.value.Value;
import io.ibid.transfer.message.Printable;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats one attribute of an operator in a plan for people, and omits default values. */
final class PlanDetail {

    private PlanDetail() {}

    static String of(String name, Value value) {
        return switch (name) {
            case "#operator", "descriptor" -> "";
            case "#estimatedRows" -> "~" + Cells.text(value) + (value.equals(Value.of(1)) ? " row" : " rows");
            case "#stats" -> value instanceof Value.Struct stats ? stats(stats) : "";
            case "datasource" -> value.equals(Value.of("default")) ? "" : Cells.text(value) + ":";
            case "covering" -> value.equals(Value.TRUE) ? "covering" : "";
            case "collection" -> Cells.text(value);
            case "condition", "on" -> Cells.text(value).replace("`", "");
            case "desc" -> value instanceof Value.Struct index ? index(index) : "";
            case "orderBy" -> "by " + each(value, ", ", PlanDetail::orderKey);
            case "projections" -> each(value, ", ", column -> Cells.text(column.get("alias")));
            default ->
                value.equals(Value.Struct.EMPTY)
                        ? ""
                        : Printable.line(name) + "=" + Cells.text(value).replace("`", "");
        };
    }

    private static String each(Value list, String separator, Function<Value.Struct, String> part) {
        List<Value> elements = list instanceof Value.Array array ? array.elements() : List.of();
        return elements.stream()
                .map(element -> element instanceof Value.Struct struct ? part.apply(struct) : Cells.text(element))
                .collect(Collectors.joining(separator));
    }

    private static String orderKey(Value.Struct key) {
        String path = Cells.text(key.get("key")).replace("`", "");
        return key.get("direction").equals(Value.of("desc")) ? path + " DESC" : path;
    }

    /** Formats an index scan, as in {@code by_year  year > 2000}, with a comma between the ranges of one key. */
    private static String index(Value.Struct index) {
        String spans = each(index.get("spans"), ", ", PlanDetail::span);
        return Cells.text(index.get("index")) + (spans.isEmpty() ? "" : "  " + spans);
    }

    private static String span(Value.Struct span) {
        Value key = span.get("index_key") instanceof Value.Struct shape ? shape.get("key") : Value.MISSING;
        Value.Struct range = span.get("range") instanceof Value.Struct bounds ? bounds : Value.Struct.EMPTY;
        String path = each(key, ".", Cells::text);
        if (range.get("low").equals(range.get("high")) && range.get("low") instanceof Value.Struct value) {
            return path + " = " + expression(value);
        }
        String low = range.get("low") instanceof Value.Struct bound ? bound(path, bound, " >") : "";
        String high = range.get("high") instanceof Value.Struct bound ? bound(path, bound, " <") : "";
        return low.isEmpty() || high.isEmpty() ? low + high : low + " AND " + high;
    }

    private static String bound(String path, Value.Struct bound, String comparison) {
        return path + comparison + (bound.get("included").equals(Value.TRUE) ? "= " : " ") + expression(bound);
    }

    private static String expression(Value.Struct bound) {
        return Cells.text(bound.get("expr")).replace("`", "");
    }

    /** Formats how many rows the operator produced, and how long it took itself, if that was measured. */
    private static String stats(Value.Struct stats) {
        String rows = stats.get("documentsOut") instanceof Value.Int out ? Long.toString(out.value()) : "0";
        if (!(stats.get("phaseTimes") instanceof Value.Struct phases)) {
            return "gave " + rows;
        }
        long ns = 0;
        for (int i = 0; i < phases.size(); i++) {
            ns += phases.value(i) instanceof Value.Int time ? time.value() : 0;
        }
        return "gave " + rows + " in " + (ns < 10_000_000 ? ns / 1_000 + " µs" : ns / 1_000_000 + " ms");
    }
}
