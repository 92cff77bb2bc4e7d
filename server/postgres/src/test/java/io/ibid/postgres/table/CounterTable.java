package io.ibid.postgres.table;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.util.List;
import java.util.Set;

/** A table that needs no PostgreSQL: {@code t} with the key {@code id}, the counter {@code n} and the column {@code v}. */
public final class CounterTable {
    public static final Table TABLE = new Table(
            TableChoice.parse(new Fields((Value.Struct) Json.parse("{\"tables\": [\"t\"]}")))
                    .getFirst(),
            new Table.Storage(1, 0, false, List.of()),
            new Table.Selection(new UniqueKey(1, List.of("id"), true, true, true), null, Set.of(), List.of()),
            List.of(
                    column("id", Column.Role.KEY),
                    column("n", Column.Role.COUNTER),
                    column("v", Column.Role.REGISTER)));

    private CounterTable() {}

    private static Column column(String name, Column.Role role) {
        return new Column(name, 0, new DeclaredType(0, -1), new DeclaredType.Resolved(new JsonType(), "jsonb"), role);
    }
}
