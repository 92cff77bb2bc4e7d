package io.ibid.simulation.population;

import io.ibid.simulation.population.SimulatedQuery.Form;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The peers of a run, with their links and initial subscriptions. Immutable.
 *
 * @param parents for each peer, its neighbour towards peer 0 in the spanning tree
 * @param dials for each peer, the numbers of the peers that it dials. Together these links connect all peers
 * @param servers for each peer, whether it is a server, which wants all documents
 * @param queries for each peer, its subscriptions when the run begins. A server's queries stand for the documents that
 *     it gets without subscribing
 * @param isShrinking whether no peer subscribes to or writes a document that its parent does not subscribe to. Causal
 *     order is then guaranteed for all subscriptions
 */
public record Population(
        Topology shape,
        List<Integer> parents,
        List<List<Integer>> dials,
        List<Boolean> servers,
        List<SortedSet<SimulatedQuery>> queries,
        boolean isShrinking) {
    private static final int FULL_MESH_MAX = 8;
    private static final List<Form> STABLE = List.of(Form.WHOLE, Form.ID_PREFIX, Form.FIELD);

    public int size() {
        return dials.size();
    }

    /** How subscriptions are distributed among the peers. */
    public enum Spread {
        /** Every peer subscribes to everything. */
        EQUAL,
        /** All peers share some subscriptions, and each may have some of its own. */
        COMMON,
        /** Each peer subscribes to a subset of its parent's documents. */
        SHRINKING
    }

    public static Population draw(SplittableRandom random, int count, List<String> collections, int tenants) {
        Topology[] shapes = Topology.values();
        Topology drawn = shapes[random.nextInt(shapes.length)];
        Topology shape = drawn == Topology.FULL_MESH && count > FULL_MESH_MAX ? Topology.RANDOM : drawn;
        int choice = random.nextInt(4);
        Spread spread = choice == 0 ? Spread.EQUAL : shape.isTree() && choice < 3 ? Spread.SHRINKING : Spread.COMMON;
        return of(random, count, shape, spread, collections, tenants);
    }

    /**
     * Draws one of the two kinds of network in which causal order is guaranteed: equal subscriptions, or a tree in
     * which they shrink.
     */
    public static Population ordered(SplittableRandom random, int count, List<String> collections, int tenants) {
        Topology shape = Topology.values()[random.nextInt(Topology.values().length)];
        Spread spread = shape.isTree() && random.nextBoolean() ? Spread.SHRINKING : Spread.EQUAL;
        return of(random, count, shape, spread, collections, tenants);
    }

    public static Population of(
            SplittableRandom random, int count, Topology shape, Spread spread, List<String> collections, int tenants) {
        List<Integer> parents = shape.parents(random, count);
        List<List<Integer>> dials = shape.dials(random, parents);
        List<Boolean> servers = new ArrayList<>();
        List<SortedSet<SimulatedQuery>> queries = new ArrayList<>();
        SortedSet<SimulatedQuery> common = common(random, collections, tenants);
        for (int i = 0; i < count; i++) {
            boolean mayServe = spread != Spread.SHRINKING || i == 0;
            boolean isServer = mayServe && random.nextInt(spread == Spread.EQUAL ? 2 : 4) == 0;
            servers.add(isServer);
            SortedSet<SimulatedQuery> own = new TreeSet<>();
            if (isServer || spread == Spread.EQUAL || (spread == Spread.SHRINKING && i == 0)) {
                collections.forEach(collection -> own.add(SimulatedQuery.whole(collection)));
            } else if (spread == Spread.COMMON) {
                own.addAll(common);
                for (int more = random.nextInt(3); more > 0; more--) {
                    own.add(any(random, collections, tenants));
                }
            } else {
                shrink(random, queries.get(parents.get(i)), tenants, own);
            }
            queries.add(own);
        }
        if (spread == Spread.SHRINKING) {
            for (int i = 1; i < count; i++) {
                if (!parents.subList(1, count).contains(i)) {
                    wantByKind(random, queries.get(parents.get(i)), queries.get(i));
                }
            }
        }
        return new Population(shape, parents, dials, servers, queries, spread == Spread.SHRINKING);
    }

    /**
     * Draws one server, peer 0, and devices that all dial it. In two thirds of the draws, some devices are also linked
     * with each other.
     *
     * @param common additional subscriptions of all peers
     */
    public static Population ofShop(
            SplittableRandom random, int count, List<String> collections, List<SimulatedQuery> common) {
        boolean isStar = random.nextInt(3) == 0;
        Spread spread = isStar ? Spread.SHRINKING : random.nextBoolean() ? Spread.EQUAL : Spread.COMMON;
        Population star = of(random, count, Topology.STAR, spread, collections, Rights.TENANTS);
        collections.forEach(collection -> star.queries.getFirst().add(SimulatedQuery.whole(collection)));
        star.queries.forEach(queries -> queries.addAll(common));
        List<List<Integer>> dials = IntStream.range(0, count)
                .mapToObj(peer -> IntStream.range(0, peer)
                        .filter(other -> other == 0 || (!isStar && random.nextInt(3) > 0))
                        .boxed()
                        .toList())
                .toList();
        List<Boolean> servers =
                IntStream.range(0, count).mapToObj(peer -> peer == 0).toList();
        return new Population(
                isStar ? Topology.STAR : Topology.RANDOM, star.parents, dials, servers, star.queries, isStar);
    }

    /**
     * Draws devices that have no configured links among themselves. In half of the draws peer 0 is a server, which only
     * peer 1 reaches.
     */
    public static Population ofRadios(SplittableRandom random, int count, List<String> collections, int tenants) {
        Spread spread = random.nextBoolean() ? Spread.EQUAL : Spread.COMMON;
        Population drawn = of(random, count, Topology.RANDOM, spread, collections, tenants);
        boolean hasServer = random.nextBoolean();
        List<List<Integer>> dials = new ArrayList<>(Collections.nCopies(count, List.of()));
        List<Boolean> servers = new ArrayList<>(Collections.nCopies(count, false));
        if (hasServer) {
            dials.set(1, List.of(0));
            servers.set(0, true);
            drawn.queries.getFirst().clear();
            collections.forEach(collection -> drawn.queries.getFirst().add(SimulatedQuery.whole(collection)));
        }
        return new Population(Topology.RANDOM, drawn.parents, dials, servers, drawn.queries, false);
    }

    /** Draws the subscriptions that all peers share. The result may be empty. */
    private static SortedSet<SimulatedQuery> common(SplittableRandom random, List<String> collections, int tenants) {
        SortedSet<SimulatedQuery> common = new TreeSet<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            common.add(any(random, collections, tenants));
        }
        return common;
    }

    /** Draws a subscription whose condition does not depend on a changing field. */
    public static SimulatedQuery any(SplittableRandom random, List<String> collections, int tenants) {
        String collection = collections.get(random.nextInt(collections.size()));
        Form form = STABLE.get(random.nextInt(STABLE.size()));
        return form == Form.WHOLE
                ? SimulatedQuery.whole(collection)
                : new SimulatedQuery(collection, random.nextInt(tenants), form);
    }

    /**
     * Replaces some subscriptions by conditions on a changing field. That is safe only for a leaf, which has one sender
     * and supplies no other peer.
     */
    private static void wantByKind(
            SplittableRandom random, SortedSet<SimulatedQuery> parent, SortedSet<SimulatedQuery> own) {
        for (SimulatedQuery query : parent) {
            if (query.isWhole() && random.nextInt(3) == 0) {
                own.removeIf(mine -> mine.collection().equals(query.collection()));
                own.add(new SimulatedQuery(query.collection(), random.nextInt(SimulatedQuery.KINDS), Form.MUTABLE));
            }
        }
    }

    private static void shrink(
            SplittableRandom random, SortedSet<SimulatedQuery> parent, int tenants, SortedSet<SimulatedQuery> own) {
        for (SimulatedQuery query : parent) {
            int choice = random.nextInt(10);
            if (choice < 5) {
                own.add(query);
            } else if (choice < 8) {
                own.add(
                        query.isWhole()
                                ? new SimulatedQuery(
                                        query.collection(),
                                        random.nextInt(tenants),
                                        random.nextBoolean() ? Form.ID_PREFIX : Form.FIELD)
                                : query);
            }
        }
    }
}
