package io.ibid.acceptance.processes;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The acknowledged writes to a chain's orders. Each field of an order is written once, except that its status goes from
 * open to paid, and nobody writes to an order after its deletion. So the right result needs no merge rule.
 */
final class ShopModel {
    private final Map<OrderId, List<Write>> orders = new LinkedHashMap<>();

    record OrderId(String shop, int day, int n) {
        static OrderId of(JsonNode order) {
            JsonNode id = order.get("_id");
            return new OrderId(
                    id.get("shop").asText(), id.get("day").asInt(), id.get("n").asInt());
        }

        /** As a DQL literal. */
        @Override
        public String toString() {
            return "{'shop': '%s', 'day': %d, 'n': %d}".formatted(shop, day, n);
        }
    }

    sealed interface Change {}

    record Text(String field, String text) implements Change {}

    record Photo(String field, long seed, int length) implements Change {
        byte[] bytes() {
            byte[] bytes = new byte[length];
            new Random(seed).nextBytes(bytes);
            return bytes;
        }

        boolean isIn(byte[] content) {
            return Arrays.equals(bytes(), content);
        }
    }

    record Payment() implements Change {}

    record Deletion() implements Change {}

    /** @param commit 0 if the device was killed before it could report it */
    record Write(OrderId order, Change change, ShopDevice device, String user, long commit) {
        /** Whether the order, null if absent, has this write. A photo counts by its token. */
        boolean isIn(JsonNode shown) {
            return switch (change) {
                case Deletion() -> shown == null;
                case Payment() -> shown != null && shown.path("status").asText().equals("paid");
                case Text(String field, String text) ->
                    shown != null && shown.path(field).asText().equals(text);
                case Photo photo ->
                    shown != null && shown.path(photo.field()).path("len").asInt() == photo.length();
            };
        }
    }

    void add(Write write) {
        orders.computeIfAbsent(write.order(), id -> new ArrayList<>()).add(write);
    }

    /** The application has given the write up. */
    void remove(Write write) {
        orders.get(write.order()).remove(write);
    }

    /** The writes that must be found in the end: of a deleted order, only the deletion. */
    List<Write> writes() {
        return orders.keySet().stream().flatMap(id -> writes(id).stream()).toList();
    }

    List<Write> writes(OrderId id) {
        List<Write> writes = orders.get(id);
        return isDeleted(id) ? List.of(writes.getLast()) : writes;
    }

    boolean isDeleted(OrderId id) {
        return orders.get(id).getLast().change() instanceof Deletion;
    }

    boolean isPaid(OrderId id) {
        return orders.get(id).stream().anyMatch(write -> write.change() instanceof Payment);
    }

    static Map<OrderId, JsonNode> byId(List<JsonNode> shown) {
        return shown.stream().collect(Collectors.toMap(OrderId::of, order -> order));
    }

    /** The writes to the selected orders that are not among the shown ones. */
    List<Write> missing(Map<OrderId, JsonNode> shown, Predicate<OrderId> selected) {
        return writes().stream()
                .filter(write -> selected.test(write.order()) && !write.isIn(shown.get(write.order())))
                .toList();
    }

    /** Returns the shown orders that have a field or a status which no device has written. */
    List<JsonNode> invented(Map<OrderId, JsonNode> shown) {
        return shown.values().stream().filter(order -> !isWritten(order)).toList();
    }

    private boolean isWritten(JsonNode order) {
        Set<String> fields = new HashSet<>(Set.of("_id"));
        if (order.path("status").asText().equals("open")) {
            fields.add("status");
        }
        for (Write write : orders.getOrDefault(OrderId.of(order), List.of())) {
            if (write.isIn(order)) {
                fields.add(
                        switch (write.change()) {
                            case Text text -> text.field();
                            case Photo photo -> photo.field();
                            case Payment() -> "status";
                            case Deletion() -> throw new AssertionError("a shown order counts as deleted");
                        });
            }
        }
        return orders.containsKey(OrderId.of(order))
                && order.has("status")
                && order.propertyStream().allMatch(field -> fields.contains(field.getKey()));
    }
}
