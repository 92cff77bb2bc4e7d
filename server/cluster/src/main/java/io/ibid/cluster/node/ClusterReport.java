package io.ibid.cluster.node;

import static io.ibid.cluster.node.ReplicaReport.textOrNull;

import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.placement.ServerInfo;
import io.ibid.cluster.placement.Standing;
import io.ibid.core.value.Value;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges the {@link ReplicaReport}s of all servers into the servers and databases of {@code GET /api/v5/cluster}. */
record ClusterReport(String ownAddress, List<Response> responses, List<Create> databases) {

    /**
     * One server's report.
     *
     * @param replicas empty if the server did not respond
     */
    record Response(
            ServerInfo server,
            Value.Struct replicas,
            @Nullable String error) {
        Value field(Create database, String name) {
            return replicas.get(database.topic()) instanceof Value.Struct replica ? replica.get(name) : Value.MISSING;
        }

        long number(Create database, String name, long absent) {
            return field(database, name) instanceof Value.Int(long number) ? number : absent;
        }
    }

    Value serverRows() {
        return new Value.Array(responses.stream().map(this::serverRow).toList());
    }

    Value databaseRows() {
        return new Value.Array(databases.stream().map(this::databaseRow).toList());
    }

    private Value serverRow(Response response) {
        String address = response.server().address();
        List<Value> leads = databases.stream()
                .filter(database -> address.equals(leaderOf(database)))
                .<Value>map(database -> Value.of(database.id()))
                .toList();
        return copy(response.server().toValue())
                .put("self", Value.of(address.equals(ownAddress)))
                .put("leads", new Value.Array(leads))
                .put("error", textOrNull(response.error()))
                .build();
    }

    private Value databaseRow(Create database) {
        long end = max(database, "offset", 0);
        List<Value> replicas = responses.stream()
                .filter(response -> response.replicas().indexOf(database.topic()) >= 0)
                .map(response -> replicaRow(response, database, end))
                .toList();
        return Value.Struct.builder()
                .put("id", Value.of(database.id()))
                .put("topic", Value.of(database.topic()))
                .put("leader", textOrNull(leaderOf(database)))
                .put("term", Value.of(max(database, "term", Standing.NO_TERM)))
                .put("replicas", new Value.Array(replicas))
                .build();
    }

    /**
     * Describes one replica. A replica that is cut off from Kafka does not know its lag, so the lag is also measured
     * against the other replicas.
     */
    private static Value replicaRow(Response response, Create database, long end) {
        long lag = Math.max(response.number(database, "lag", 0), end - response.number(database, "offset", end));
        return Value.Struct.builder()
                .put("server", Value.of(response.server().address()))
                .put("role", response.field(database, "role"))
                .put("lag", Value.of(lag))
                .put("error", response.field(database, "error"))
                .put("hash", response.field(database, "hash"))
                .put("hashOffset", response.field(database, "hashOffset"))
                .build();
    }

    /**
     * Returns the leader in the newest term. A server that claims to lead in an earlier term has not yet learned that
     * it was deposed.
     */
    private @Nullable String leaderOf(Create database) {
        long term = max(database, "term", Standing.NO_TERM);
        return responses.stream()
                .filter(response -> response.field(database, "role").equals(ReplicaReport.LEADER)
                        && response.number(database, "term", Standing.NO_TERM) == term)
                .map(response -> response.server().address())
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private long max(Create database, String field, long absent) {
        return responses.stream()
                .mapToLong(response -> response.number(database, field, absent))
                .max()
                .orElse(absent);
    }

    private static Value.Struct.Builder copy(Value.Struct fields) {
        Value.Struct.Builder copy = Value.Struct.builder();
        for (int i = 0; i < fields.size(); i++) {
            copy.put(fields.name(i), fields.value(i));
        }
        return copy;
    }
}
