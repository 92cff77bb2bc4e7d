package io.ibid.simulation.intent;

import io.ibid.simulation.intent.StatementPeer.OrderTransaction;
import io.ibid.simulation.intent.StatementPeer.WriteReceipt;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What all users have done to one order. */
final class OrderHistory {
    static final String ID = "today";

    /** The statements and their outcomes, for the report of a violation. */
    final List<String> transcript = new ArrayList<>();

    private final Map<Intent, WriteReceipt> receipts = new LinkedHashMap<>();

    void add(Intent intent, WriteReceipt receipt) {
        intent.time = receipt.time();
        receipts.put(intent, receipt);
    }

    List<Intent> all() {
        return List.copyOf(receipts.keySet());
    }

    List<Intent> receivedBy(OrderTransaction transaction) {
        return receipts.entrySet().stream()
                .filter(write -> transaction.hasReceived(write.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the numbers that these intents have in the transcript. */
    List<Integer> numbers(List<Intent> intents) {
        return intents.stream().map(all()::indexOf).toList();
    }
}
