package io.ibid.simulation.years;

import io.ibid.core.auth.Grant;
import io.ibid.core.database.Database;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.Violation;
import io.ibid.simulation.years.YearlyCost.Meter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Five years of a shop with constant live data, under the production thresholds and retentions. The server never
 * restarts. One till lasts all five years, and its neighbour is replaced five times a year. The tills run for little
 * more than a minute a day, and time jumps while they are off. One thread.
 */
public final class YearsRun {
    private static final int DAYS_PER_YEAR = 365;
    private static final int DAYS_PER_REPLACEMENT = 73;
    private static final int DAYS_PER_OUTAGE = 11;
    private static final int DAYS_PER_SAMPLE = 10;
    private static final int DAYS_ON_SERVER = 14;
    private static final int DISHES = 20;
    private static final int TIMED_OPENINGS = 300;
    private static final String SHOP = "north";

    private final VirtualTime time = new VirtualTime();
    private final SimulatedNetwork network = MeteredPeer.network(time);
    private final MeteredPeer server = new MeteredPeer(time, network, 0);
    private final AgingTill oldTill = new AgingTill(time, network, 1, SHOP);
    private AgingTill newTill = new AgingTill(time, network, 2, SHOP);

    /** The bytes that each address has sent today, by their channel. */
    private final Map<String, Map<String, Long>> sent = new HashMap<>();

    private final SortedMap<String, YearlyCost> costs = new TreeMap<>();
    private final SortedMap<String, List<MeteredPeer>> copiesByYear = new TreeMap<>();

    /** The least processor time in which a peer opens its database at the end of each compared year. */
    public record OpeningTimes(long earlyNs, long lastNs) {}

    private YearsRun() {}

    /** @throws Violation if an order or a sale is lost */
    public static YearsRun play() {
        YearsRun run = new YearsRun();
        run.startServer();
        for (int day = 0; day < YearlyCost.LAST_YEAR * DAYS_PER_YEAR; day++) {
            run.playDay(day);
        }
        return run;
    }

    /** Returns the costs by names such as {@code server-disk}. */
    public SortedMap<String, YearlyCost> costs() {
        return costs;
    }

    /**
     * Times each peer's openings with its stores as they are, and again with their actors archived. The difference is
     * the time that loading the actors takes.
     */
    public SortedMap<String, OpeningTimes> timeOpenings() {
        SortedMap<String, OpeningTimes> times = new TreeMap<>();
        copiesByYear.forEach((name, copies) -> {
            MeteredPeer early = copies.get(YearlyCost.EARLY_YEAR - 1);
            MeteredPeer last = copies.getLast();
            long[] leastNs =
                    timeInTurn(List.of(early, last, early.copyWithArchivedActors(), last.copyWithArchivedActors()));
            times.put(name + "-opening-time", new OpeningTimes(leastNs[0], leastNs[1]));
            times.put(name + "-opening-time-without-actors", new OpeningTimes(leastNs[2], leastNs[3]));
        });
        return times;
    }

    /** Returns the least time of each peer's openings. The peers take turns, so that all run the same compiled code. */
    private static long[] timeInTurn(List<MeteredPeer> peers) {
        long[] leastNs = new long[peers.size()];
        Arrays.fill(leastNs, Long.MAX_VALUE);
        for (int round = 0; round < TIMED_OPENINGS; round++) {
            for (int i = 0; i < leastNs.length; i++) {
                leastNs[i] = Math.min(leastNs[i], peers.get(i).timeOpeningNs());
            }
        }
        return leastNs;
    }

    private void startServer() {
        network.tap((from, to, frame) -> sent.computeIfAbsent(from, first -> new HashMap<>())
                .merge("channel " + frame[0], (long) frame.length, Long::sum));
        server.peer().requiresLogins = true;
        server.peer().logIn(Grant.SERVER);
        Database database = server.peer().start(List.of(), List.of()).database();
        database.listen(database.attachments().fetchAutomatically());
        // The default of a server outlasts the run, and would leave the expiry of these records unchecked.
        List.of("purge_record_retention_days", "evicted_version_retention_days")
                .forEach(retention -> database.parameters().set(retention, Value.of(730)));
        database.presence().introduce(new PeerDescription("server", "Linux", "1.0.0", PeerDescription.NO_METADATA));
        database.indexing().resume();
        List<IndexShape.Key> keys = List.of(new IndexShape.Key(Path.of("_id", "shop"), false));
        database.indexing().create(new IndexShape("orders", "by_shop", keys, true), false, failure -> {
            if (failure != null) {
                throw new Violation("index", failure);
            }
        });
    }

    private void playDay(int day) {
        time.runUntil(TimeUnit.DAYS.toMicros(day) + TimeUnit.HOURS.toMicros(8));
        runBackend(day);
        if (day > 0 && day % DAYS_PER_REPLACEMENT == 0) {
            newTill = new AgingTill(time, network, newTill.metered.peer().number() + 1, SHOP);
        }
        String uplink = server.peer().address();
        boolean isOffline = day % DAYS_PER_OUTAGE == 1;
        oldTill.open(day, isOffline ? List.of() : List.of(uplink));
        newTill.open(day, isOffline ? List.of() : List.of(uplink, oldTill.address()));
        List<AgingTill> tills = List.of(oldTill, newTill);
        pass(2);
        tills.forEach(till -> till.sell(day));
        pass(2);
        tills.forEach(AgingTill::drainQueues);
        if (isOffline) {
            newTill.metered.database().sync().connect(uplink);
        }
        pass(62);
        measure("server", server, day);
        measure("old-till", oldTill.metered, day);
        measure("new-till", newTill.metered, day);
        sent.clear();
        tills.forEach(till -> till.metered.peer().die(/* isPowerCut= */ day % 2 == 0));
    }

    /** Changes a price, and evicts the oldest day once it has checked that day's sales. */
    private void runBackend(int day) {
        server.execute(
                "INSERT INTO menu DOCUMENTS ({'_id': :a, 'price': :b}) ON ID CONFLICT DO UPDATE",
                Value.of(day % DISHES),
                Value.of(day));
        if (day < DAYS_ON_SERVER) {
            return;
        }
        Value oldest = Value.of(day - DAYS_ON_SERVER);
        List<Value> expected = List.of(Value.Struct.EMPTY.with("sold", Value.of(2L * AgingTill.ORDERS_PER_DAY)));
        for (String sales : List.of("COUNT(*) AS sold FROM orders", "sold FROM takings")) {
            List<Value> found = server.execute("SELECT " + sales + " WHERE _id.day <= :a", oldest);
            if (!found.equals(expected)) {
                throw new Violation("sales", "on day " + day + ", the server has " + found + " as " + sales);
            }
        }
        AgingTill.DATED_COLLECTIONS.forEach(
                collection -> server.execute("EVICT FROM " + collection + " WHERE _id.day <= :a", oldest));
    }

    private void pass(long seconds) {
        time.runUntil(time.nowUs() + TimeUnit.SECONDS.toMicros(seconds));
    }

    private void measure(String name, MeteredPeer peer, int day) {
        int year = day / DAYS_PER_YEAR + 1;
        int daysLeft = year * DAYS_PER_YEAR - day - 1;
        cost(name, Meter.WIRE).add(year, sent.getOrDefault(peer.peer().address(), Map.of()));
        cost(name, Meter.READS).add(year, peer.takeReads());
        if (daysLeft % DAYS_PER_SAMPLE == 0) {
            cost(name, Meter.DISK).add(year, peer.diskBytes());
            cost(name, Meter.HEAP).add(year, peer.heapBytes());
            MeteredPeer copy = peer.copy();
            copy.peer().start(List.of(), List.of());
            cost(name, Meter.OPENING).add(year, copy.takeReads());
        }
        if (daysLeft == 0) {
            copiesByYear.computeIfAbsent(name, first -> new ArrayList<>()).add(peer.copy());
        }
    }

    private YearlyCost cost(String peer, Meter meter) {
        return costs.computeIfAbsent(
                peer + "-" + meter.name().toLowerCase(Locale.ROOT), first -> new YearlyCost(meter));
    }
}
