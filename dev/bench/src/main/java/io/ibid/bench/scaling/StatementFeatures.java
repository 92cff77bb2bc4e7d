package io.ibid.bench.scaling;

import static io.ibid.bench.scaling.StatementFeature.constant;
import static io.ibid.bench.scaling.StatementFeature.linear;

import io.ibid.bench.scaling.StatementClient.Action;
import java.util.List;
import java.util.stream.Stream;

/** The statements, observers and system collections. */
final class StatementFeatures {
    private static final List<String> SYSTEM_COLLECTIONS = List.of("""
            active_requests all_collections authors collection_sizes collections data_sync_info dual indexes logs losses \
            metrics missing_attachments peer_access peers request_history revocations shared_statements \
            support_bundles sync_degradations sync_diagnosis sync_peers sync_subscriptions system_info \
            transports_info undelivered unsynced_evictions vitals""".split(" "));
    private static final List<String> OF_SERVERS = List.of("refused", "undelivered_by_device", "upstream");

    private static final String FILL = "INSERT INTO scratch DOCUMENTS (:orders) ON ID CONFLICT DO UPDATE";
    private static final String CHANGE_ONE = "UPDATE orders SET n = n + 1 WHERE _id = 'o1'";
    private static final String LISTS = "COLLECTION lists (lines LIST (n INTEGER))";

    private StatementFeatures() {}

    static List<StatementFeature> ofDevices() {
        return Stream.of(
                        common(),
                        observers(),
                        undeliveredWork(),
                        SYSTEM_COLLECTIONS.stream().map(StatementFeatures::idleObserver))
                .flatMap(features -> features)
                .toList();
    }

    /** The JavaScript SDK makes no support bundles. */
    static List<StatementFeature> ofJavaScript() {
        return ofDevices().stream()
                .filter(feature -> !(feature.statement() + feature.observed()).contains("support_bundle"))
                .toList();
    }

    static List<StatementFeature> ofServers() {
        return Stream.concat(common(), systemCollections(OF_SERVERS))
                .filter(feature -> !feature.name().startsWith("system/logs/")) // a server logs to stderr
                .filter(feature -> !feature.name().startsWith("system/data_sync_info/")) // and has sync_peers instead
                .toList();
    }

    private static Stream<StatementFeature> common() {
        return Stream.of(
                        FunctionFeatures.all(),
                        lookups(),
                        scans(),
                        systemCollections(SYSTEM_COLLECTIONS),
                        administration(),
                        mutations(),
                        largeDocuments())
                .flatMap(features -> features);
    }

    private static Stream<StatementFeature> lookups() {
        return Stream.of(
                constant("select/by-id", "SELECT * FROM orders WHERE _id = 'o1'"),
                constant("select/by-index", "SELECT * FROM orders WHERE k = 1"),
                constant("select/by-element", "SELECT * FROM orders WHERE array_contains(tags, 'o1')"),
                constant("select/by-word", "SELECT * FROM orders WHERE MATCH(name, 'word1')"),
                constant("select/page", "SELECT * FROM orders WHERE [k, _id] > [50, ''] ORDER BY k, _id LIMIT 20"),
                constant("select/since-date", "SELECT * FROM orders WHERE at > :recent"),
                constant("select/newest", "SELECT * FROM orders ORDER BY at DESC LIMIT 20"),
                constant("select/count", "SELECT COUNT(*) FROM orders"),
                constant("select/limit", "SELECT * FROM orders LIMIT 20"));
    }

    private static Stream<StatementFeature> scans() {
        return Stream.of(
                linear("select/all", "SELECT * FROM orders"),
                linear("select/sort", "SELECT * FROM orders ORDER BY name DESC"),
                linear("select/offset", "SELECT * FROM orders ORDER BY n LIMIT 5 OFFSET :size"),
                linear("select/distinct", "SELECT DISTINCT name FROM orders"),
                linear("select/group", "SELECT n, COUNT(*), SUM(k), MIN(at) FROM orders GROUP BY n"),
                linear("select/aggregates", "SELECT AVG(n), MEDIAN(n), MID(n), MAX(n), COUNT(DISTINCT n) FROM orders"),
                linear("select/array-agg", "SELECT ARRAY_AGG(DISTINCT name ORDER BY n DESC) FROM orders"),
                linear("select/in", "SELECT _id FROM orders WHERE n IN :numbers"),
                linear("select/not-in", "SELECT _id FROM orders WHERE n NOT IN :others"),
                linear("select/in-index", "SELECT _id FROM orders WHERE k IN :numbers"),
                linear("select/in-ids", "SELECT * FROM orders WHERE _id IN :ids"),
                linear("select/any", "SELECT _id FROM orders WHERE ANY t IN tags SATISFIES t IN :ids END"),
                linear("select/like", "SELECT _id FROM orders WHERE name LIKE '%1_ t%' OR name SIMILAR TO 'w(o|r)+'"),
                linear("select/in-loop", "SELECT _id FROM orders WHERE n IN ARRAY e.n FOR e IN :elements END"),
                linear(
                        "select/rank",
                        "SELECT _id FROM orders WHERE MATCH(name, 'tea') ORDER BY RANK(name, 'tea') DESC"),
                linear("select/join", "SELECT a._id, b.name FROM orders a JOIN orders b ON b.k = a.n"),
                linear("select/right-join", "SELECT a._id FROM orders a RIGHT JOIN orders b ON a._id = b._id"),
                linear("select/in-subquery", "SELECT _id FROM orders WHERE n IN (SELECT b.k FROM orders b)"),
                linear(
                        "select/exists",
                        "SELECT _id FROM orders a WHERE EXISTS (SELECT 1 FROM orders b WHERE b.n = a.k)"),
                linear("select/within", "SELECT ARRAY v FOR v WITHIN elements END FROM wide"),
                linear("select/object", "SELECT OBJECT v : 1 FOR v IN ids END FROM wide"));
    }

    private static Stream<StatementFeature> administration() {
        String create = "CREATE INDEX by_n ON orders (n)";
        String drop = "DROP INDEX by_n ON orders";
        return Stream.of(
                constant("show", "SHOW ALL"),
                constant("alter-system", "ALTER SYSTEM SET dql_restrict_subscriptions = true"),
                linear("alter-system/schema", "ALTER SYSTEM SET schema = :schema")
                        .undoneBy("ALTER SYSTEM RESET schema"),
                constant("explain", "EXPLAIN SELECT * FROM orders WHERE k > 1"),
                linear("profile", "PROFILE SELECT * FROM orders"),
                linear("profile/update", "PROFILE UPDATE orders SET m = n"),
                linear("advise", "ADVISE SELECT * FROM orders WHERE n = 1"),
                linear("advise/provision", "ADVISE AND PROVISION SELECT * FROM orders WHERE k = 1"),
                linear("create-index", create).undoneBy(drop),
                linear("drop-index", drop).preparedBy(create),
                linear("execute-function", "EXECUTE FUNCTION system_request_support_bundle({})"));
    }

    private static Stream<StatementFeature> mutations() {
        return Stream.of(
                constant("insert/one", "INSERT INTO orders DOCUMENTS ({'_id': 'new', 'k': -1})")
                        .undoneBy("DELETE FROM orders WHERE _id = 'new'"),
                linear("insert/many", "INSERT INTO scratch DOCUMENTS (:orders)").preparedBy("DELETE FROM scratch"),
                linear("insert/select", "INSERT INTO scratch SELECT * FROM orders")
                        .preparedBy("DELETE FROM scratch"),
                linear("insert/upsert", FILL),
                linear("insert/diff", "INSERT INTO scratch DOCUMENTS (:orders) ON ID CONFLICT DO UPDATE_LOCAL_DIFF"),
                linear("insert/initial", "INSERT INTO defaults INITIAL DOCUMENTS (:orders)"),
                constant("update/one", CHANGE_ONE),
                linear("update/many", "UPDATE orders SET m = n + 1 RETURNING _id"),
                linear("update/unset", "UPDATE scratch UNSET name").preparedBy(FILL),
                linear("update/counters", "UPDATE orders APPLY views INCREMENT BY 1"),
                constant("delete/one", "DELETE FROM scratch WHERE _id = 'o1'").preparedBy(FILL),
                linear("delete/many", "DELETE FROM scratch WHERE n IN :numbers").preparedBy(FILL),
                constant("evict/one", "EVICT FROM scratch WHERE _id = 'o1'").preparedBy(FILL),
                linear("evict/many", "EVICT FROM scratch WHERE n >= 0").preparedBy(FILL));
    }

    private static Stream<StatementFeature> largeDocuments() {
        String fillMap = "INSERT INTO maps DOCUMENTS ({'_id': 1, 'm': :object}) ON ID CONFLICT DO UPDATE";
        String fillList = "INSERT INTO " + LISTS + " DOCUMENTS ({'lines': :elements})";
        String save = "UPDATE " + LISTS + " APPLY CHANGES FROM {'lines': :elements} TO ";
        Stream<StatementFeature> ofMap = Stream.of(
                linear("map/set-one", "UPDATE maps SET m.o1 = 5"),
                linear("map/unset", "UPDATE maps UNSET m"),
                linear("map/save", "UPDATE maps APPLY CHANGES FROM {'m': :object} TO {'m': :edited}"),
                linear("map/save-removals", "UPDATE maps APPLY CHANGES FROM {'m': :object} TO {'m': {}}"),
                linear(
                        "map/save-conflicts",
                        "UPDATE maps APPLY CHANGES FROM {'m': :edited} TO {'m': {}} RETURNING unsaved()"),
                linear("map/conflicts", "UPDATE maps UNSET m.o1 RETURNING conflicts(maps)"),
                linear("map/delete", "DELETE FROM maps"));
        Stream<StatementFeature> ofList = Stream.of(
                linear("list/read", "SELECT * FROM " + LISTS),
                linear("list/append", "UPDATE " + LISTS + " SET lines = array_append(lines, {'_id': 'new', 'n': 1})"),
                linear("list/move", "UPDATE " + LISTS + " SET lines = array_move(lines, 'e1', NULL)"),
                linear("list/reverse", "UPDATE " + LISTS + " SET lines = array_reverse(lines)"),
                linear("list/save-edits", save + "{'lines': :changed}"),
                linear("list/save-order", save + "{'lines': :reversed}"),
                linear("list/save-removals", save + "{'lines': []}"));
        Stream<StatementFeature> ofCounters = Stream.of(
                linear("counters/unset", "UPDATE counters UNSET m"), linear("counters/delete", "DELETE FROM counters"));
        String fillCounters = "INSERT INTO COLLECTION counters (m MAP OF COUNTER) DOCUMENTS ({'m': :edited})";
        return Stream.of(
                        ofMap.map(feature -> feature.preparedBy(fillMap)),
                        ofList.map(feature -> feature.preparedBy("DELETE FROM lists", fillList)),
                        ofCounters.map(feature -> feature.preparedBy("DELETE FROM counters", fillCounters)))
                .flatMap(features -> features);
    }

    private static Stream<StatementFeature> observers() {
        String join = "SELECT a.n, b.name FROM orders a JOIN orders b ON b._id = a._id";
        String subquery = "SELECT n, (SELECT b.name FROM orders b WHERE b.k = a.k) AS b FROM orders a";
        return Stream.of(
                linear("observer/first-result", "").observing(Action.OBSERVE, "SELECT * FROM orders ORDER BY name"),
                afterChange(Growth.CONSTANT, "by-id", "SELECT * FROM orders WHERE _id = 'o1'"),
                afterChange(Growth.CONSTANT, "filter", "SELECT * FROM orders WHERE name = 'word1 tea'"),
                afterChange(Growth.CONSTANT, "top", "SELECT * FROM orders ORDER BY name LIMIT 20"),
                afterChange(Growth.CONSTANT, "group", "SELECT shop, SUM(n) FROM orders GROUP BY shop"),
                afterChange(Growth.CONSTANT, "search", "SELECT * FROM orders WHERE MATCH(name, 'word1')"),
                afterChange(Growth.CONSTANT, "join-one", join + " WHERE a.k = 1"),
                afterChange(Growth.LINEAR, "all", "SELECT * FROM orders ORDER BY name"),
                afterChange(Growth.LINEAR, "distinct", "SELECT DISTINCT n FROM orders"),
                afterChange(Growth.LINEAR, "join", join),
                afterChange(Growth.LINEAR, "subquery", subquery),
                linear("observer/many-changes", "UPDATE orders SET n = n + 1 WHERE k IN :numbers")
                        .observing(
                                Action.CHANGE, "SELECT * FROM orders WHERE array_contains_any(tags, :ids) ORDER BY n"));
    }

    private static StatementFeature afterChange(Growth growth, String name, String query) {
        return new StatementFeature("observer/" + name, growth, Action.CHANGE, CHANGE_ONE, query, List.of(), List.of());
    }

    private static Stream<StatementFeature> undeliveredWork() {
        return Stream.of(
                linear(
                        "system/undelivered/mark",
                        "SELECT o._id, u.reason FROM orders o LEFT JOIN system:undelivered u"
                                + " ON u.collection = 'orders' AND u.document_id = o._id"),
                linear(
                        "system/undelivered/fields",
                        "SELECT fields FROM system:undelivered WHERE collection = 'orders'"),
                linear("system/undelivered/give-up", "DELETE FROM system:undelivered WHERE collection = 'scratch'")
                        .preparedBy(FILL),
                linear("evict/unsubscribed", "EVICT FROM orders o WHERE NOT subscribed(o)"));
    }

    private static Stream<StatementFeature> systemCollections(List<String> names) {
        return names.stream().flatMap(name -> {
            String correlated = "system:" + name + " s";
            return Stream.of(
                    linear("system/" + name + "/scan", "SELECT * FROM system:" + name),
                    linear(
                            "system/" + name + "/join",
                            "SELECT s._id FROM orders o JOIN " + correlated + " ON s._id = o._id"),
                    linear(
                            "system/" + name + "/exists",
                            "SELECT _id FROM orders o WHERE EXISTS (SELECT 1 FROM " + correlated
                                    + " WHERE s._id = o._id)"));
        });
    }

    private static StatementFeature idleObserver(String name) {
        return constant("system/" + name + "/idle", "").observing(Action.IDLE, "SELECT * FROM system:" + name);
    }
}
