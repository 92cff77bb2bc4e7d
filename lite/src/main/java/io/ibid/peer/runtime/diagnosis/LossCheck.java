package io.ibid.peer.runtime.diagnosis;

import io.ibid.core.database.Database;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Sums up {@code system:losses}, with one finding for each reason. */
final class LossCheck {
    private LossCheck() {}

    static List<Finding> findings(Database database) {
        SortedMap<String, List<Value.Struct>> byReason = new TreeMap<>();
        for (Value.Struct row : database.losses().rows()) {
            byReason.computeIfAbsent(text(row, "reason"), first -> new ArrayList<>())
                    .add(row);
        }
        return byReason.values().stream().map(LossCheck::finding).toList();
    }

    private static Finding finding(List<Value.Struct> rows) {
        // A row without a document tells what has happened, and the others what that has cost.
        Value.Struct event = rows.stream()
                .filter(row -> row.get("collection").equals(Value.NULL))
                .findFirst()
                .orElse(rows.getFirst());
        String reason = text(event, "reason");
        long undelivered = rows.stream()
                .filter(row -> row.get("was_undelivered").equals(Value.TRUE))
                .count();
        return new Finding(
                        Cause.DATA_LOST,
                        "Losses with the reason " + reason + ": " + rows.size() + ", of which " + undelivered
                                + " had undelivered work. " + text(event, "detail"))
                .withRemedy("Read system:losses, enter lost work again, and then dismiss the rows with DELETE FROM"
                        + " system:losses WHERE reason = '" + reason + "'.");
    }

    private static String text(Value.Struct row, String field) {
        return row.get(field) instanceof Value.Text(String text) ? text : "";
    }
}
