package io.ibid.spring;

import io.ibid.Ditto;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads a database's state from its system collections, without the application's mapper. */
final class DatabaseReadings {
    private static final String CONNECTED = "COLLECTION system:sync_peers (lag MAP) WHERE status = 'Connected'";

    private final Ditto ditto;

    DatabaseReadings(Ditto ditto) {
        this.ditto = ditto;
    }

    long connectedPeers() {
        return count(CONNECTED + " AND role = 'peer'");
    }

    long connectedServers() {
        return count(CONNECTED + " AND role = 'server'");
    }

    long waiting() {
        return count("system:undelivered WHERE reason = 'waiting'");
    }

    long refused() {
        return count("system:undelivered WHERE reason != 'waiting'");
    }

    long losses() {
        return count("system:losses");
    }

    /** Returns whether a link is being made, or one exists over which waiting changes can still leave. */
    boolean mayDeliver() {
        return count("system:sync_diagnosis WHERE cause = 'connecting'") > 0
                || count(CONNECTED + " AND (role = 'server' OR lag.commits > 0)") > 0;
    }

    List<Map<String, Object>> findings() {
        return ditto.store.execute("SELECT cause, message, remedy FROM system:sync_diagnosis").getItems().stream()
                .<Map<String, Object>>map(row -> new LinkedHashMap<>(row.getValue()))
                .toList();
    }

    /** Returns one counter of each known peer, by its key. */
    Map<String, Long> byPeer(String field) {
        return ditto.store.execute("SELECT _id, " + field + " AS n FROM system:sync_peers").getItems().stream()
                .map(row -> row.getValue())
                .collect(Collectors.toMap(
                        row -> row.get("_id").asString(), row -> row.get("n").asLong(), Long::sum));
    }

    long sum(String field, String source) {
        return number("ifmissingornull(SUM(" + field + "), 0)", source);
    }

    private long count(String source) {
        return number("COUNT(*)", source);
    }

    private long number(String aggregate, String source) {
        return ditto.store
                .execute("SELECT " + aggregate + " AS n FROM " + source)
                .getItems()
                .get(0)
                .getValue()
                .get("n")
                .asLong();
    }
}
