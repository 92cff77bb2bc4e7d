package io.ibid.simulation.population;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * The permissions of a login in a shop, by tenant. All logins may read and write tenant 0. Tenants 1 and 2 are the
 * northern and the southern shop.
 */
public enum Rights {
    NORTH("01", "01"),
    SOUTH("02", "02"),
    /** Like {@link #NORTH}, but may also read the southern shop, as a till reads a menu. */
    NORTH_READING_SOUTH("012", "01"),
    BOTH("012", "012"),
    /** As {@link #BOTH}, without any rule. */
    UNRESTRICTED("012", "012");

    public static final int TENANTS = 3;

    private final String read;
    private final String write;

    Rights(String read, String write) {
        this.read = read;
        this.write = write;
    }

    public boolean mayRead(DocumentKey key) {
        return this == UNRESTRICTED || read.indexOf('0' + SimulatedQuery.tenantOf(key)) >= 0;
    }

    public boolean mayWrite(DocumentKey key) {
        return this == UNRESTRICTED || write.indexOf('0' + SimulatedQuery.tenantOf(key)) >= 0;
    }

    public Permissions permissions(List<String> collections) {
        return this == UNRESTRICTED
                ? Permissions.ALL
                : Permissions.parse(Value.Struct.builder()
                        .put("read", rules(collections, read))
                        .put("write", rules(collections, write))
                        .build());
    }

    private static Value rules(List<String> collections, String tenants) {
        List<Value> rules = tenants.chars()
                .<Value>mapToObj(tenant -> Value.of("starts_with(_id, 't" + (char) tenant + "-')"))
                .toList();
        Value.Struct.Builder queries = Value.Struct.builder();
        collections.forEach(collection -> queries.put(collection, new Value.Array(rules)));
        return Value.Struct.builder()
                .put("queriesByCollection", queries.build())
                .build();
    }
}
