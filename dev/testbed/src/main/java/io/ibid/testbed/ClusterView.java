package io.ibid.testbed;

import static java.util.stream.Collectors.groupingBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One response of {@code GET /api/v5/cluster}. */
public record ClusterView(Value.Struct json) {
    public static final String PATH = "/api/v5/cluster";

    /**
     * One database on one server.
     *
     * @param server its name
     * @param hash empty unless hashes were requested
     */
    public record Row(String database, String server, String role, long lag, String hash) {
        public boolean isLeader() {
            return role.equals("leader");
        }

        public boolean isFollower() {
            return role.equals("follower");
        }
    }

    public List<Row> replicas() {
        Map<String, String> names = new HashMap<>();
        for (Value.Struct server : Fields.structs(json, "servers")) {
            names.put(Fields.text(server, "address"), Fields.text(server, "name"));
        }
        List<Row> rows = new ArrayList<>();
        for (Value.Struct database : Fields.structs(json, "databases")) {
            for (Value.Struct replica : Fields.structs(database, "replicas")) {
                String address = Fields.text(replica, "server");
                rows.add(new Row(
                        Fields.text(database, "id"),
                        names.getOrDefault(address, address),
                        Fields.text(replica, "role"),
                        Fields.number(replica, "lag"),
                        Fields.text(replica, "hash")));
            }
        }
        return rows;
    }

    /** Returns whether each database has one leader, and a follower on each of the other servers. */
    boolean isHealthy(int servers) {
        Collection<List<Row>> databases = byDatabase();
        return !databases.isEmpty()
                && databases.size() == Fields.structs(json, "databases").size()
                && databases.stream()
                        .allMatch(rows -> rows.stream().filter(Row::isLeader).count() == 1
                                && rows.stream().filter(Row::isFollower).count() == servers - 1);
    }

    boolean hasEqualHashes() {
        return byDatabase().stream().allMatch(rows -> {
            List<String> hashes = rows.stream()
                    .filter(row -> row.isLeader() || row.isFollower())
                    .map(Row::hash)
                    .distinct()
                    .toList();
            return hashes.size() == 1 && !hashes.getFirst().isEmpty();
        });
    }

    private Collection<List<Row>> byDatabase() {
        return replicas().stream().collect(groupingBy(Row::database)).values();
    }

    @Override
    public String toString() {
        return Json.write(json);
    }
}
