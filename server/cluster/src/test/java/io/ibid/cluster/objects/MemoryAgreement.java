package io.ibid.cluster.objects;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

class MemoryAgreement implements Agreement {
    private final Map<String, String> values = new ConcurrentHashMap<>();

    @Override
    public String get(String name) {
        return values.get(name);
    }

    @Override
    public String propose(String name, String value) {
        return values.computeIfAbsent(name, absent -> value);
    }
}
