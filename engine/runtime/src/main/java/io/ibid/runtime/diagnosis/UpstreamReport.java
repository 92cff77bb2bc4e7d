package io.ibid.runtime.diagnosis;

import io.ibid.core.database.Database;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.sync.status.AddressStatus;
import io.ibid.core.sync.status.SyncFacts;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code system:upstream}: a regional server's links to its upstream, and the collections that cross them. It also has the
 * findings about a cell. Any thread but the loop's, except for {@link #onRegional}.
 */
public final class UpstreamReport implements SystemCollection {
    private final Database database;
    private final Supplier<@Nullable SyncFacts> sync;
    private final CellCollections own;
    private volatile boolean isRegional;

    /** @param sync returns null while sync is stopped */
    public UpstreamReport(Database database, Supplier<@Nullable SyncFacts> sync) {
        this.database = database;
        this.sync = sync;
        this.own = new CellCollections(database);
    }

    /** Called when the server has become regional, before it syncs. Loop only. */
    public void onRegional() {
        isRegional = true;
        database.setScopeRule(own::update);
    }

    /** Any thread. */
    public boolean isRegional() {
        return isRegional;
    }

    @Override
    public String name() {
        return "upstream";
    }

    @Override
    public List<Value.Struct> rows() {
        SyncFacts facts = isRegional ? sync.get() : null;
        if (facts == null) {
            return List.of();
        }
        SortedMap<String, UpstreamFlow> flows = flows(facts);
        return facts.addresses().stream().map(link -> row(link, facts, flows)).toList();
    }

    private Value.Struct row(AddressStatus link, SyncFacts facts, SortedMap<String, UpstreamFlow> flows) {
        boolean isConnected = facts.neighbours().stream()
                .anyMatch(neighbour -> neighbour.peer().peerKey().equals(link.peer()));
        ConnectionFailure failure = isConnected ? null : link.failure();
        return Value.Struct.builder()
                .put("_id", Value.of(link.address()))
                .put("status", Value.of(isConnected ? "Connected" : "Not Connected"))
                .put("last_error", failure == null ? Value.NULL : Value.of(failure.text()))
                .put("is_cell", Value.of(!own.names().isEmpty()))
                .put("copies", array(subscribed(facts).stream()))
                .put("keeps", namesOf(flows, UpstreamFlow.KEPT::equals))
                .put("only_sends", namesOf(flows, UpstreamFlow.SENT::equals))
                .put("leaks", namesOf(flows, UpstreamFlow::isLeak))
                .build();
    }

    public List<Finding> findings(SyncFacts facts) {
        if (!isRegional) {
            boolean isCell =
                    own.names().stream().anyMatch(name -> facts.scopes().of(name) == SyncScope.SMALL_PEERS_ONLY);
            String message =
                    "This server is a cell, but runs without a centre, so its shared collections get no changes.";
            return isCell ? List.of(new Finding(Cause.NO_CENTRE, message)) : List.of();
        }
        return flows(facts).entrySet().stream()
                .filter(each -> each.getValue().isLeak())
                .map(each -> leak(each.getKey()))
                .toList();
    }

    private static Finding leak(String collection) {
        String message = "The collection " + Sentences.quoted(collection)
                + " leaves this cell for its centre, because it has no sync scope, although the cell does not subscribe to it.";
        return new Finding(Cause.CELL_LEAK, message).withCollection(collection);
    }

    private SortedMap<String, UpstreamFlow> flows(SyncFacts facts) {
        Map<String, SyncScope> scopes = facts.scopes().byCollection();
        Set<String> subscribed = subscribed(facts);
        Set<String> ownNames = own.names();
        Set<String> names = new TreeSet<>(ownNames);
        names.addAll(scopes.keySet());
        try (Published now = database.published()) {
            now.collections().stream().filter(name -> !name.startsWith("__")).forEach(names::add);
        }
        SortedMap<String, UpstreamFlow> flows = new TreeMap<>();
        names.forEach(name ->
                flows.put(name, UpstreamFlow.of(scopes.get(name), subscribed.contains(name), !ownNames.isEmpty())));
        return flows;
    }

    private static Set<String> subscribed(SyncFacts facts) {
        Set<String> names = new TreeSet<>();
        facts.subscriptions().forEach(query -> names.add(query.collection()));
        return names;
    }

    private static Value namesOf(SortedMap<String, UpstreamFlow> flows, Predicate<UpstreamFlow> isListed) {
        return array(flows.entrySet().stream()
                .filter(each -> isListed.test(each.getValue()))
                .map(Map.Entry::getKey));
    }

    private static Value array(Stream<String> names) {
        return new Value.Array(names.<Value>map(Value::of).toList());
    }
}
