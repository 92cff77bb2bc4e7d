package io.ibid.simulation.workload;

import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.oracle.LeakOracle;
import io.ibid.simulation.oracle.Oracle;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.Rights;
import io.ibid.simulation.population.SimulatedQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Generates random transactions over a few documents, so that peers often write the same fields. They replace maps and
 * counters with values of other types, and several peers insert the same INITIAL documents independently.
 */
public final class Workload {
    private static final List<Path> FIELDS = List.of(Path.of("x"), Path.of("y"), Path.of("m", "z"));
    private static final Path COUNTER = Path.of("n");
    private static final Path PN_COUNTER = Path.of("p");
    private static final Path PHOTO = Path.of("photo");
    private static final Path MAP = Path.of("m");
    private static final List<String> WORDS = List.of("tea", "Team", "green", "Crème", "coffee");

    private final Population population;
    private final Traffic traffic;
    private final Oracle oracle;
    private final LeakOracle leakOracle;
    private final SplittableRandom random;

    public Workload(
            Population population, Traffic traffic, Oracle oracle, LeakOracle leakOracle, SplittableRandom random) {
        this.leakOracle = leakOracle;
        this.population = population;
        this.traffic = traffic;
        this.oracle = oracle;
        this.random = random;
    }

    /**
     * Returns whether the peer may write. In a tree with shrinking subscriptions, a peer without a subscription may
     * not.
     */
    public boolean mayWrite(int peer) {
        return !population.isShrinking()
                || !oracle.guarantees().subscribed(peer).isEmpty();
    }

    /** Runs the statements of one random transaction. */
    public void write(int peer, Rights rights, Transaction transaction) {
        if (!mayWrite(peer)) {
            return; // the peer has cancelled its last subscription while this write waited for the lock
        }
        if (random.nextInt(100) < traffic.evictPercent()) {
            DocumentKey key = key(peer, rights);
            transaction.evict(key.collection(), key.id());
        } else {
            for (int i = random.nextInt(1, 4); i > 0; i--) {
                write(transaction, key(peer, rights));
            }
        }
    }

    /** Writes the token into a random document. */
    void attach(int peer, Rights rights, Transaction transaction, Value token) {
        DocumentKey key = key(peer, rights);
        transaction.insert(key.collection(), document(key), Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
        transaction.update(key.collection(), key.id(), List.of(new Modification.Set(PHOTO, token)), Typing.FLEXIBLE);
    }

    /** Evicts all documents of a random collection, as a nightly job does. */
    void evictCollection(Transaction transaction) {
        String collection = anyKey().collection();
        for (int tenant = 0; tenant < traffic.tenants(); tenant++) {
            for (int number = 0; number < traffic.documentsPerTenant(); number++) {
                transaction.evict(collection, SimulatedQuery.id(tenant, number));
            }
        }
    }

    private void write(Transaction transaction, DocumentKey key) {
        String collection = key.collection();
        DocumentId id = key.id();
        int choice = random.nextInt(100);
        if (choice < traffic.deletePercent()) {
            transaction.delete(collection, id);
        } else if (choice < 15) {
            transaction.insert(collection, seed(key), Typing.FLEXIBLE, Target.Conflict.UPDATE, true);
        } else if (choice < 35) {
            transaction.insert(collection, document(key), Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
        } else if (!transaction.update(collection, id, modifications(), Typing.FLEXIBLE)) {
            transaction.insert(collection, document(key), Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
        }
    }

    private List<Modification> modifications() {
        List<Modification> modifications = new ArrayList<>();
        for (Path field : FIELDS) {
            switch (random.nextInt(5)) {
                case 0 -> modifications.add(new Modification.Unset(field));
                case 1, 2 -> modifications.add(new Modification.Set(field, value()));
                default -> {
                    // This field stays as it is.
                }
            }
        }
        if (random.nextInt(4) == 0) {
            modifications.add(new Modification.Set(Path.of(SimulatedQuery.KIND_FIELD), kind()));
        }
        switch (random.nextInt(16)) {
            case 0, 1 -> modifications.add(new Modification.Restart(COUNTER, random.nextInt(10)));
            case 2, 3, 4, 5, 6 -> modifications.add(new Modification.Increment(COUNTER, random.nextInt(1, 4)));
            case 7 -> modifications.add(new Modification.PnIncrement(PN_COUNTER, Value.of(random.nextInt(-3, 4))));
            case 8 -> modifications.add(new Modification.Set(COUNTER, value()));
            case 9 -> modifications.add(new Modification.Unset(COUNTER));
            default -> modifications.add(new Modification.Set(Path.of("last"), value()));
        }
        // The map is not changed together with one of its fields, because such a statement would be ambiguous.
        if (modifications.stream().noneMatch(modification -> modification.path().depth() > 1)) {
            switch (random.nextInt(12)) {
                case 0 -> modifications.add(new Modification.Unset(MAP));
                case 1 -> modifications.add(new Modification.Set(MAP, value()));
                case 2 -> modifications.add(new Modification.Set(MAP, map()));
                default -> {
                    // The map stays as it is.
                }
            }
        }
        return modifications;
    }

    private Value kind() {
        return Value.of(random.nextInt(SimulatedQuery.KINDS));
    }

    private Value.Struct map() {
        return Value.Struct.builder().put("z", value()).put("q", value()).build();
    }

    /** Returns an INITIAL document. There are only a few variants, so that peers insert the same one independently. */
    private Value.Struct seed(DocumentKey key) {
        return Value.Struct.builder()
                .put("_id", key.id().value())
                .put(SimulatedQuery.TENANT_FIELD, Value.of(SimulatedQuery.tenantOf(key)))
                .put(SimulatedQuery.KIND_FIELD, kind())
                .put("x", Value.of(random.nextInt(2)))
                .put("m", Value.Struct.builder().put("z", Value.of(0)).build())
                .build();
    }

    private Value.Struct document(DocumentKey key) {
        return Value.Struct.builder()
                .put("_id", key.id().value())
                .put(SimulatedQuery.TENANT_FIELD, Value.of(SimulatedQuery.tenantOf(key)))
                .put(SimulatedQuery.KIND_FIELD, kind())
                .put("x", value())
                .put("w", value())
                .build();
    }

    /** Returns a sentence, or an array of sentences and numbers. */
    private Value searchable() {
        List<Value> elements = new ArrayList<>();
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            String sentence = word() + (random.nextBoolean() ? "" : " " + word() + ", " + word());
            elements.add(random.nextInt(5) == 0 ? Value.of(1) : Value.of(sentence));
        }
        return random.nextBoolean() ? elements.getFirst() : new Value.Array(elements);
    }

    private String word() {
        return WORDS.get(random.nextInt(WORDS.size()));
    }

    private Value value() {
        if (traffic.hasSearch() && random.nextInt(4) > 0) {
            return searchable();
        }
        return switch (random.nextInt(6)) {
            case 0 -> Value.of("text".repeat(random.nextInt(traffic.textCharactersMax() / 4)));
            case 1, 2 -> leakOracle.plant();
            default -> Value.of(random.nextInt(1_000));
        };
    }

    /** Draws a key, usually one that the user may write. */
    private DocumentKey key(int peer, Rights rights) {
        DocumentKey key = key(peer);
        return rights.mayWrite(key) || random.nextInt(8) == 0
                ? key
                : new DocumentKey(key.collection(), SimulatedQuery.id(0, random.nextInt(traffic.documentsPerTenant())));
    }

    /** Draws a key, usually one that the peer subscribes to. In a tree with shrinking subscriptions, it always does. */
    private DocumentKey key(int peer) {
        SortedSet<SimulatedQuery> queries = new TreeSet<>(oracle.guarantees().subscribed(peer));
        queries.remove(Backlog.SUBSCRIPTION);
        boolean isOwn = population.isShrinking() || random.nextInt(5) > 0;
        DocumentKey key = anyKey();
        while (isOwn && !queries.isEmpty() && !isSubscribed(queries, key)) {
            key = anyKey();
        }
        return key;
    }

    private static boolean isSubscribed(SortedSet<SimulatedQuery> queries, DocumentKey key) {
        return queries.stream()
                .anyMatch(query -> query.covers(key)
                        || (query.isMutable() && query.collection().equals(key.collection())));
    }

    DocumentKey anyKey() {
        return new DocumentKey(
                traffic.collections().get(random.nextInt(traffic.collections().size())),
                SimulatedQuery.id(random.nextInt(traffic.tenants()), random.nextInt(traffic.documentsPerTenant())));
    }
}
