package io.ibid.runtime.diagnosis;

import io.ibid.core.database.DamageWatch;
import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.store.image.Loss;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reports damage of the store, and summarizes {@code system:losses} with one finding for each reason. */
final class LossCheck {
    private LossCheck() {}

    static List<Finding> damage(Database database) {
        DamageWatch watch = database.damageWatch();
        IbidException damage = watch.damage();
        if (damage == null) {
            return List.of();
        }
        Finding finding = new Finding(
                Cause.STORE_DAMAGED, "The store of this peer is damaged (" + Damage.withoutRemedy(damage) + ").");
        IbidException failure = watch.lastFailure();
        if (failure != null) {
            return List.of(finding.withRemedy("The salvage has failed (" + failure.getMessage()
                    + "). Remove that cause; the device retries by itself."));
        }
        return List.of(
                watch.salvages()
                        ? finding.withRemedy("The device salvages itself. Ask again in a few seconds.")
                        : finding);
    }

    static List<Finding> findings(Database database) {
        SortedMap<String, List<Value.Struct>> byReason = new TreeMap<>();
        for (Value.Struct row : database.losses().rows()) {
            byReason.computeIfAbsent(text(row, "reason"), first -> new ArrayList<>())
                    .add(row);
        }
        return byReason.values().stream().map(LossCheck::finding).toList();
    }

    private static Finding finding(List<Value.Struct> rows) {
        // A row without a document describes the event. The other rows list the documents that it has cost.
        Value.Struct event = rows.stream()
                .filter(row -> row.get("collection").equals(Value.NULL))
                .findFirst()
                .orElse(rows.getFirst());
        String reason = text(event, "reason");
        long undelivered = rows.stream()
                .filter(row -> row.get("was_undelivered").equals(Value.TRUE))
                .count();
        String repair = reason.equals(Loss.SELF_GRANT) ? "check the users that it names" : "enter lost work again";
        return new Finding(
                        Cause.DATA_LOST,
                        "Losses with the reason " + reason + ": " + rows.size() + ", of which " + undelivered
                                + " had undelivered work. " + text(event, "detail"))
                .withRemedy("Read system:losses, " + repair + ", and then dismiss the rows with DELETE FROM"
                        + " system:losses WHERE reason = '" + reason + "'.");
    }

    private static String text(Value.Struct row, String field) {
        return row.get(field) instanceof Value.Text(String text) ? text : "";
    }
}
