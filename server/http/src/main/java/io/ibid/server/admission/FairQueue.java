package io.ibid.server.admission;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue that serves tenants round-robin, the credentials of each tenant round-robin, and each credential's waiters in
 * order. Not thread-safe.
 */
final class FairQueue<T> {
    private final SequencedMap<String, SequencedMap<String, SequencedSet<T>>> tenants = new LinkedHashMap<>();

    void add(Client client, T waiter) {
        tenants.computeIfAbsent(client.tenant(), tenant -> new LinkedHashMap<>())
                .computeIfAbsent(client.credential(), credential -> new LinkedHashSet<>())
                .add(waiter);
    }

    boolean hasWaiter(Client client) {
        Map<String, SequencedSet<T>> credentials = tenants.get(client.tenant());
        return credentials != null && credentials.containsKey(client.credential());
    }

    /** Removes a waiter, and returns whether it was in the queue. */
    boolean remove(Client client, T waiter) {
        return remove(client.tenant(), client.credential(), waiter);
    }

    private boolean remove(String tenant, String credential, T waiter) {
        Map<String, SequencedSet<T>> credentials = tenants.get(tenant);
        SequencedSet<T> waiters = credentials == null ? null : credentials.get(credential);
        if (credentials == null || waiters == null || !waiters.remove(waiter)) {
            return false;
        }
        if (waiters.isEmpty()) {
            credentials.remove(credential);
        }
        if (credentials.isEmpty()) {
            tenants.remove(tenant);
        }
        return true;
    }

    /** Removes and returns the next waiter that is first in its credential's line and is eligible, or returns null. */
    @Nullable
    T poll(Predicate<T> isEligible) {
        for (Map.Entry<String, SequencedMap<String, SequencedSet<T>>> tenant : tenants.entrySet()) {
            for (Map.Entry<String, SequencedSet<T>> credential :
                    tenant.getValue().entrySet()) {
                T first = credential.getValue().getFirst();
                if (isEligible.test(first)) {
                    tenant.getValue().putLast(credential.getKey(), credential.getValue());
                    tenants.putLast(tenant.getKey(), tenant.getValue());
                    remove(tenant.getKey(), credential.getKey(), first);
                    return first;
                }
            }
        }
        return null;
    }
}
