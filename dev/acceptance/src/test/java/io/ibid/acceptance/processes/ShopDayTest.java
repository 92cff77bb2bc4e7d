package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ibid.acceptance.processes.ShopModel.Deletion;
import io.ibid.acceptance.processes.ShopModel.OrderId;
import io.ibid.acceptance.processes.ShopModel.Payment;
import io.ibid.acceptance.processes.ShopModel.Photo;
import io.ibid.acceptance.processes.ShopModel.Write;
import io.ibid.acceptance.processes.ShopStaff.Rights;
import io.ibid.bench.links.Shape;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two shops on one LAN work through a few short days, and are compared with a {@link ShopModel}. Each day has some of
 * the incidents, with random sales and faults between them, and ends with the nightly EVICT. The first and the last day
 * begin without any fault.
 *
 * <p>{@code -Dibid.seed=N} repeats the steps of a run, but not their timing. The folders and logs of a run that fails
 * are kept.
 */
@Tag("long")
final class ShopDayTest {
    private static final long SEED = Long.getLong("ibid.seed", new Random().nextInt(1_000_000));
    private static final String NORTH = "north";
    private static final String SOUTH = "south";
    private static final String MENU = "SELECT * FROM menu";
    private static final String OPEN_ORDERS = "SELECT * FROM orders WHERE status = 'open'";
    private static final Duration SHORT_LOGIN = Duration.ofSeconds(20);
    private static final Duration LONG_LOGIN = Duration.ofDays(1);
    private static final List<String> TABLET_USERS = List.of("ann", "sam", "max");
    private static final int INCIDENTS_PER_DAY = 3;

    private final Random random = new Random(SEED);
    private final Map<String, Integer> prices = new TreeMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private ShopChain chain;
    private ShopFloor floor;
    private ShopDevice gateway;
    private ShopDevice till;
    private ShopDevice kitchen;
    private ShopDevice southTill;
    private ShopDevice tablet;
    private int day = 1;

    private interface Incident {
        void happen() throws Exception;
    }

    @Test
    void every_write_reaches_exactly_its_permitted_readers() throws Exception {
        note("seed " + SEED + ", in " + folder);
        try (ShopChain opened = new ShopChain(folder)) {
            chain = opened;
            floor = new ShopFloor(chain);
            openShops();
            workWithoutFaults();
            List<Incident> incidents = new ArrayList<>(List.of(
                    this::onlyTheGatewayHasInternet,
                    this::theInternetFails,
                    this::anUplinkKeepsBreaking,
                    this::theTabletChangesHands,
                    this::theTabletChangesHands,
                    this::rightsAreNarrowedAfterASaleHasArrived,
                    this::rightsAreNarrowedBeforeASaleHasArrived,
                    this::aLoginIsRevoked,
                    this::aTillChangesTheMenu,
                    this::theServerIsRestored));
            Collections.shuffle(incidents, random);
            for (int i = 1; i <= incidents.size(); i++) {
                workThroughFaults();
                incidents.get(i - 1).happen();
                if (i % INCIDENTS_PER_DAY == 0) {
                    evictTheDay();
                }
            }
            everyUserOfTheTabletReturns();
            workWithoutFaults();
            closeShops();
        } catch (AssertionError | IOException e) {
            throw new AssertionError("seed " + SEED + ", with the logs in " + folder + ": " + e.getMessage(), e);
        }
    }

    private void openShops() throws Exception {
        ShopStaff staff = chain.staff();
        staff.grant("gus", Rights.of(SHORT_LOGIN, NORTH));
        staff.grant("tia", Rights.of(LONG_LOGIN, NORTH));
        staff.grant("kim", Rights.of(LONG_LOGIN, NORTH));
        staff.grant("sue", Rights.of(LONG_LOGIN, SOUTH));
        staff.grant("ann", Rights.of(SHORT_LOGIN, NORTH));
        staff.grant("sam", Rights.of(LONG_LOGIN, SOUTH));
        staff.grant("max", Rights.of(LONG_LOGIN, NORTH, SOUTH));
        changeAPrice();
        gateway = chain.device("gateway", "gus", MENU, todaysOrders());
        southTill = chain.device("south-till", "sue", MENU, todaysOrders());
        till = chain.device("till", "tia", MENU, todaysOrders());
        tablet = chain.device("tablet", pick(TABLET_USERS), MENU, todaysOrders());
        kitchen = chain.device("kitchen", "kim", MENU, OPEN_ORDERS);
    }

    /** Lasts for two renewals of the gateway's login, during which no process may warn or have a finding. */
    private void workWithoutFaults() throws Exception {
        note("all is well");
        settle();
        for (JsonNode givenUp : chain.execute("SELECT _id FROM system:refused")) {
            chain.administer("refused", "dismiss", givenUp.get("_id").asText());
        }
        chain.awaitNone("the findings have ended", chain::findings);
        List<String> earlier = day == 1 ? List.of() : chain.log();
        int logins = chain.staff().logins(gateway.user());
        changeAPrice();
        for (int i = 0; i < 20; i++) {
            sell(pick(chain.devices()), true);
            assertThat(chain.findings()).isEmpty();
        }
        chain.await("the gateway has renewed its login twice", () -> {
            assertThat(chain.findings()).isEmpty();
            return chain.staff().logins(gateway.user()) >= logins + 2;
        });
        settle();
        assertThat(chain.logSince(earlier)).as("the warnings while all is well").isEmpty();
    }

    private void workThroughFaults() throws Exception {
        for (int i = 0; i < 4; i++) {
            causeAFault(pick(chain.devices()));
            sellEverywhere(5, true);
        }
    }

    private void causeAFault(ShopDevice device) throws Exception {
        switch (random.nextInt(10)) {
            case 0, 1 -> {
                note(device + " loses its uplink");
                device.uplink().cut();
            }
            case 2, 3 -> {
                List<ShopDevice> part = someDevices();
                note("the LAN splits off " + part);
                chain.split(part);
            }
            case 4, 5 -> {
                Shape shape = Shape.steady(random.nextInt(20_000, 200_000)).breakingEvery(random.nextInt(1_000, 5_000));
                note("the uplink of " + device + " becomes " + shape);
                device.shapeUplink(shape);
            }
            case 6, 7 -> kill(device);
            case 8 -> killTheServer();
            default -> {
                note("the links are repaired");
                chain.repair();
            }
        }
    }

    private void kill(ShopDevice device) throws Exception {
        note(device + " is killed");
        floor.takeAndKill(device, pick(shops(device)), day, Duration.of(random.nextInt(15_000), ChronoUnit.MICROS));
    }

    /** Writes that the devices have reported as synced must be on the server before any device can send them again. */
    private void killTheServer() throws Exception {
        note("the server is killed");
        chain.server().kill();
        List<Write> reported = floor.reportedAsSynced();
        chain.startServer();
        floor.confirm(reported);
        chain.leadUplinksToServer();
    }

    private void sellEverywhere(int steps, boolean mayEvict) throws Exception {
        for (int i = 0; i < steps; i++) {
            sell(pick(chain.devices()), mayEvict);
            Thread.sleep(random.nextInt(200));
        }
    }

    /**
     * Performs one step of work at a device. It draws the same count of random numbers whatever the device shows, so a
     * seed repeats the later steps.
     */
    private void sell(ShopDevice device, boolean mayEvict) throws Exception {
        int step = random.nextInt(10);
        int choice = random.nextInt(1_000);
        int photoLength = photoLength();
        String shop = pick(shops(device));
        Map<OrderId, JsonNode> shown = floor.orders(device);
        List<OrderId> orders = shown.keySet().stream()
                .filter(id -> !floor.model().isDeleted(id))
                .sorted(Comparator.comparingInt(OrderId::n))
                .toList();
        OrderId id = step < 3 || orders.isEmpty()
                ? floor.take(device, shop, day).order()
                : orders.get(choice % orders.size());
        note(device + " does step " + step + " on " + id);
        switch (step) {
            case 0, 3 -> floor.attachPhoto(device, id, photoLength);
            case 4, 5 -> floor.addLine(device, id);
            case 6, 7 -> floor.write(device, id, new Payment());
            case 8 -> deleteIfCurrent(device, id);
            case 9 -> lookAtPhotos(device, id, Duration.ofMillis(300));
            default -> {} // a new order and nothing else
        }
        if (mayEvict && device.equals(kitchen)) {
            kitchen.execute("EVICT FROM orders WHERE status != 'open'");
        }
        floor.confirm(floor.reportedAsSynced());
        floor.checkVisibility(device, shops(device));
    }

    /** A write that the deletion has not seen would leave a husk, which the model does not describe. */
    private void deleteIfCurrent(ShopDevice device, OrderId id) throws IOException {
        List<Write> writes = floor.model().writes(id);
        long payments = writes.stream()
                .filter(write -> write.change() instanceof Payment)
                .count();
        if (payments <= 1 && floor.shownBy(device, writes).equals(writes)) {
            floor.write(device, id, new Deletion());
        }
    }

    /** Returns how many of the order's photos have arrived in time. */
    private int lookAtPhotos(ShopDevice device, OrderId id, Duration wait) throws IOException {
        JsonNode order = floor.orders(device).get(id);
        int arrived = 0;
        for (Write write : floor.model().writes(id)) {
            if (write.change() instanceof Photo photo && write.isIn(order)) {
                List<byte[]> contents =
                        device.fetch(order.get(photo.field()), wait).stream().toList();
                assertThat(contents).as("%s at %s", write, device).allMatch(photo::isIn);
                arrived += contents.size();
            }
        }
        return arrived;
    }

    private List<Write> orderWithPhoto(ShopDevice device, String shop) throws IOException {
        Write taken = floor.take(device, shop, day);
        return List.of(taken, floor.attachPhoto(device, taken.order(), photoLength()));
    }

    private int photoLength() {
        return random.nextInt(1, pick(List.of(20_000, 300_000, 1_500_000)));
    }

    private void changeAPrice() throws IOException {
        String item = pick(List.of("pie", "soup", "tea"));
        prices.put(item, random.nextInt(1_000));
        chain.execute("INSERT INTO menu DOCUMENTS ({'_id': '%s', 'price': %d}) ON ID CONFLICT DO UPDATE"
                .formatted(item, prices.get(item)));
    }

    private List<ShopDevice> withWrongMenu() throws IOException {
        List<ShopDevice> wrong = new ArrayList<>();
        for (ShopDevice device : chain.devices()) {
            Map<String, Integer> shown = device.select(MENU).stream()
                    .collect(Collectors.toMap(
                            item -> item.get("_id").asText(),
                            item -> item.path("price").asInt()));
            if (!shown.equals(prices)) {
                wrong.add(device);
            }
        }
        return wrong;
    }

    /** Orders and photos go up through the gateway, and prices come down, also to the other shop. */
    private void onlyTheGatewayHasInternet() throws Exception {
        note("only the gateway has internet");
        changeUser(pick(List.of("sam", "max")));
        chain.devices().stream()
                .filter(device -> !device.equals(gateway))
                .forEach(device -> device.uplink().cut());
        changeAPrice();
        List<Write> writes = new ArrayList<>(orderWithPhoto(till, NORTH));
        List<Write> cooked = orderWithPhoto(kitchen, NORTH);
        writes.addAll(cooked);
        writes.add(floor.write(kitchen, cooked.getFirst().order(), new Payment()));
        kitchen.execute("EVICT FROM orders WHERE status != 'open'");
        chain.awaitNone("the gateway has carried the orders", () -> floor.lackedByServer(writes));
        chain.awaitNone("the gateway has carried the prices", this::withWrongMenu);
    }

    private void theInternetFails() throws Exception {
        note("the internet fails");
        changeUser("sam");
        chain.devices().forEach(device -> device.uplink().cut());
        OrderId northern = orderWithPhoto(till, NORTH).getFirst().order();
        OrderId southern = orderWithPhoto(southTill, SOUTH).getFirst().order();
        kill(pick(chain.devices()));
        chain.await("the kitchen has the photo", () -> lookAtPhotos(kitchen, northern, Duration.ofSeconds(5)) == 1);
        chain.await("the tablet has the photo", () -> lookAtPhotos(tablet, southern, Duration.ofSeconds(5)) == 1);
        sellEverywhere(5, true);
    }

    /** The photo and the lines each take longer than a connection lasts. */
    private void anUplinkKeepsBreaking() throws Exception {
        ShopDevice device = pick(List.of(gateway, till, southTill));
        note("the uplink of " + device + " keeps breaking");
        settle();
        chain.isolate(device);
        Write taken = floor.take(device, shops(device).getFirst(), day);
        List<Write> writes = new ArrayList<>(List.of(taken, floor.attachPhoto(device, taken.order(), 400_000)));
        for (int i = 0; i < 10; i++) {
            String noise = random.ints(50_000, 'a', 'z' + 1)
                    .mapToObj(Character::toString)
                    .collect(Collectors.joining());
            OrderId id = floor.take(device, taken.order().shop(), day).order();
            writes.add(floor.write(device, id, new ShopModel.Text("note", noise)));
        }
        device.shapeUplink(Shape.steady(80_000).breakingEvery(3_000));
        device.uplink().reconnect();
        chain.awaitNone("the backlog has arrived", () -> floor.unreported(writes::contains));
        for (Write write : writes.subList(2, writes.size())) {
            floor.write(device, write.order(), new Deletion());
        }
    }

    /** A user's offline writes are hidden from the next user, and hold back none of that user's writes. */
    private void theTabletChangesHands() throws Exception {
        String next = pick(TABLET_USERS.stream()
                .filter(user -> !user.equals(tablet.user()))
                .toList());
        String cleanup = pick(List.of("", "EVICT FROM orders WHERE true"));
        note("the tablet goes from " + tablet.user() + " to " + next + ", with the cleanup '" + cleanup + "'");
        chain.isolate(tablet);
        List<Write> left = orderWithPhoto(tablet, pick(shops(tablet)));
        tablet.logOut(cleanup);
        tablet.uplink().reconnect();
        tablet.shapeUplink(ShopDevice.FAST);
        tablet.logIn(next);
        tablet.uplink().cut();
        assertThat(floor.shownBy(tablet, left)).as("what the former user left").isEmpty();
        floor.checkVisibility(tablet, shops(tablet));
        tablet.startSync();
        List<Write> own = orderWithPhoto(tablet, pick(shops(tablet)));
        kill(tablet);
        assertThat(floor.shownBy(tablet, left)).as("what the former user left").isEmpty();
        tablet.uplink().reconnect();
        chain.awaitNone("the next user's writes are synced", () -> floor.unreported(own::contains));
    }

    /**
     * The server has a southern order from another till already, so it holds nothing back when its author loses the
     * south.
     */
    private void rightsAreNarrowedAfterASaleHasArrived() throws Exception {
        note("max loses the south, after a neighbour has carried his sale");
        changeUser("max");
        settle();
        tablet.uplink().cut();
        List<Write> carried = orderWithPhoto(tablet, SOUTH);
        chain.awaitNone("a southern till has carried the order", () -> floor.lackedByServer(carried));
        maxLosesTheSouth();
        Write northern = floor.take(tablet, NORTH, day);
        chain.await("the synced commit has passed the order", () -> tablet.syncedUpTo() >= northern.commit());
        maxRegainsTheSouth();
    }

    /**
     * The server rejects a southern line. The line survives an EVICT by date, and arrives later unless it is given up.
     */
    private void rightsAreNarrowedBeforeASaleHasArrived() throws Exception {
        boolean isGivenUp = random.nextBoolean();
        note("max loses the south, and his refused sale is " + (isGivenUp ? "given up" : "kept"));
        changeUser("max");
        OrderId southern = floor.take(southTill, SOUTH, day).order();
        settle();
        chain.isolate(tablet);
        List<Write> refused = List.of(floor.addLine(tablet, southern), floor.attachPhoto(tablet, southern, 50_000));
        maxLosesTheSouth();
        chain.repair();
        List<Write> northern = orderWithPhoto(tablet, NORTH);
        evictAndSubscribe(tablet, day + 1, todaysOrders());
        chain.awaitNone("the northern order has arrived", () -> floor.lackedByServer(northern));
        assertThat(floor.unreported(refused::contains)).isEqualTo(refused);
        assertThat(floor.lackedByServer(refused)).isEqualTo(refused);
        if (isGivenUp) {
            String refusal = "SELECT * FROM system:undelivered WHERE reason != 'waiting' AND document_id = " + southern;
            chain.await("the sale is refused", () -> !tablet.select(refusal).isEmpty());
            tablet.execute("DELETE FROM system:undelivered WHERE document_id = " + southern);
            refused.forEach(floor.model()::remove);
            chain.awaitNone("the later writes count as synced", () -> floor.unreported(northern::contains));
        }
        maxRegainsTheSouth();
    }

    /** Max's login is revoked, and the tablet gets the narrower one automatically. */
    private void maxLosesTheSouth() throws Exception {
        chain.staff().grant("max", Rights.of(LONG_LOGIN, NORTH));
        chain.administer("revocations", "create", "--user", "max");
        tablet.uplink().reconnect();
        chain.awaitNone(
                "the southern orders are gone", () -> tablet.select("SELECT _id FROM orders WHERE _id.shop = 'south'"));
    }

    private void maxRegainsTheSouth() throws IOException {
        floor.checkVisibility(tablet, List.of(NORTH));
        chain.staff().grant("max", Rights.of(LONG_LOGIN, NORTH, SOUTH));
        tablet.logIn("max");
    }

    /**
     * The revoked till has no uplink. It gets nothing from its neighbours, and its own sales arrive after its next
     * login.
     */
    private void aLoginIsRevoked() throws Exception {
        note("the login of " + till + " is revoked");
        settle();
        till.uplink().cut();
        Rights rights = chain.staff().dismiss(till.user());
        chain.administer("revocations", "create", "--user", till.user(), "--reason", "stolen");
        for (ShopDevice device : List.of(gateway, kitchen, southTill, tablet)) {
            chain.await(
                    device + " has the revocation",
                    () -> !device.select("SELECT _id FROM system:revocations WHERE reason = 'stolen'")
                            .isEmpty());
        }
        List<Write> own = orderWithPhoto(till, NORTH);
        List<Write> secret = orderWithPhoto(gateway, NORTH);
        till.uplink().reconnect();
        chain.await("the till is logged out", () -> !till.isLoggedIn());
        chain.await(
                "the kitchen has the order",
                () -> floor.shownBy(kitchen, secret).equals(secret));
        chain.awaitNone("the server has the order", () -> floor.unreported(secret::contains));
        assertThat(floor.shownBy(till, secret)).as("what a revoked login got").isEmpty();
        assertThat(floor.lackedByServer(own)).isEqualTo(own);
        chain.staff().grant(till.user(), rights);
        till.logIn(till.user());
    }

    /** No peer accepts the change, and the server's price returns when the till gives the change up. */
    private void aTillChangesTheMenu() throws Exception {
        String item = pick(List.copyOf(prices.keySet()));
        String where = " WHERE _id = '" + item + "'";
        String change = pick(List.of("UPDATE menu SET price = -1", "DELETE FROM menu")) + where;
        note(till + " tries " + change);
        settle();
        till.select("ALTER SYSTEM SET forbidden_writes = 'WARN'");
        long commit = till.execute(change);
        String refusals = "SELECT * FROM system:undelivered WHERE reason = 'permissionDenied'";
        chain.await("the change is refused", () -> !till.select(refusals).isEmpty());
        assertThat(till.isSynced(commit)).isFalse();
        assertThat(withWrongMenu()).containsExactly(till);
        till.execute("DELETE FROM system:undelivered WHERE collection = 'menu'");
        chain.awaitNone("the price has returned", this::withWrongMenu);
    }

    /** No device evicts until the server has caught up. {@code RestoredServerCommandsTest} has evictions. */
    private void theServerIsRestored() throws Exception {
        note("the server is backed up");
        settle();
        Path backup = folder.resolve("chain.backup");
        chain.administer("backup", backup.toString());
        List<Write> later = new ArrayList<>(orderWithPhoto(till, NORTH));
        later.addAll(orderWithPhoto(southTill, SOUTH));
        changeAPrice();
        chain.awaitNone("the later orders are synced", () -> floor.unreported(later::contains));
        chain.awaitNone("all have the new price", this::withWrongMenu);
        sellEverywhere(10, false);
        chain.devices().forEach(device -> device.uplink().cut());
        floor.confirm(floor.reportedAsSynced());
        note("the server is restored");
        chain.restore(backup);
        chain.leadUplinksToServer();
        settle();
        chain.awaitNone(
                "the devices have brought everything back",
                () -> floor.lackedByServer(floor.model().writes().stream()
                        .filter(this::isDeliverable)
                        .toList()));
    }

    /** Some devices are offline, with sales and photos that no other peer has, and the others are sending theirs. */
    private void evictTheDay() throws Exception {
        List<ShopDevice> offline = someDevices();
        note("day " + day + " is evicted, while " + offline + " have no uplink and are split off");
        chain.split(offline);
        offline.forEach(device -> device.uplink().cut());
        for (ShopDevice device : chain.devices()) {
            OrderId last =
                    orderWithPhoto(device, pick(shops(device))).getFirst().order();
            if (device.equals(kitchen)) {
                floor.write(kitchen, last, new Payment());
                kitchen.execute("EVICT FROM orders WHERE status != 'open'");
            } else {
                evictAndSubscribe(device, day + 1, ordersFrom(day + 1));
            }
        }
        day++;
        kill(pick(chain.devices()));
    }

    private void evictAndSubscribe(ShopDevice device, int firstKeptDay, String subscription) throws IOException {
        device.cancel(todaysOrders());
        device.execute("EVICT FROM orders WHERE _id.day < :day", Map.of("day", firstKeptDay));
        device.subscribe(subscription);
    }

    private void everyUserOfTheTabletReturns() throws Exception {
        for (String user : TABLET_USERS) {
            note(user + " returns to the tablet");
            changeUser(user);
            settle();
        }
    }

    private void changeUser(String user) throws Exception {
        chain.repair();
        tablet.logOut("");
        tablet.logIn(user);
        floor.checkVisibility(tablet, shops(tablet));
        tablet.startSync();
    }

    /**
     * Repairs the links, and waits until each device reports its user's writes as synced, and has what it subscribes
     * to.
     */
    private void settle() throws Exception {
        chain.repair();
        chain.awaitNone(
                "all writes are reported as synced",
                () -> floor.unreported(
                        write -> write.user().equals(write.device().user())));
        chain.awaitNone("all have the menu", this::withWrongMenu);
        for (ShopDevice device : chain.devices()) {
            chain.awaitNone(device + " has its orders", () -> lackedBy(device));
            floor.checkVisibility(device, shops(device));
        }
    }

    /** An order that waits for another user of the tablet is left out. */
    private List<Write> lackedBy(ShopDevice device) throws Exception {
        Set<OrderId> waiting =
                floor.unreported(write -> true).stream().map(Write::order).collect(Collectors.toSet());
        Map<OrderId, JsonNode> shown = floor.orders(device);
        Predicate<OrderId> isSubscribed = device.equals(kitchen)
                ? id -> shown.containsKey(id)
                        ? shown.get(id).path("status").asText().equals("open")
                        : !floor.model().isPaid(id)
                : id -> id.day() >= day;
        return floor.model()
                .missing(
                        shown,
                        id -> shops(device).contains(id.shop()) && isSubscribed.test(id) && !waiting.contains(id));
    }

    private boolean isDeliverable(Write write) {
        return write.user().equals(write.device().user()) || floor.isConfirmed(write);
    }

    private void closeShops() throws Exception {
        floor.checkServer();
        assertThat(floor.unreported(write -> true)).isEmpty();
        assertThat(chain.execute(MENU).stream().map(item -> item.get("price").asInt()))
                .containsExactlyInAnyOrderElementsOf(prices.values());
        assertThat(chain.execute("SELECT * FROM system:missing_attachments")).isEmpty();
        for (ShopDevice device : chain.devices()) {
            chain.awaitNone(device + " has delivered all", () -> device.select("SELECT * FROM system:undelivered"));
        }
        for (ShopDevice device : chain.devices()) {
            device.process().terminate(Wait.LIMIT);
            chain.run(
                    "check",
                    "--database",
                    ShopApp.DATABASE,
                    "--data",
                    device.data().toString());
        }
        assertThat(chain.server().terminate(Wait.LIMIT)).isZero();
        chain.run(
                "check",
                "--database",
                ShopApp.DATABASE,
                "--data",
                chain.serverData().toString());
        assertThat(chain.log()).as("the errors in the logs").allMatch(line -> line.contains(" WARN "));
        note(floor.model().writes().size() + " writes are on the server");
    }

    private String todaysOrders() {
        return ordersFrom(day);
    }

    private static String ordersFrom(int day) {
        return "SELECT * FROM orders WHERE _id.day >= " + day;
    }

    private List<String> shops(ShopDevice device) {
        return chain.staff().rights(device.user()).reads();
    }

    private List<ShopDevice> someDevices() {
        return chain.devices().stream().filter(device -> random.nextBoolean()).toList();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static void note(String step) {
        System.out.println(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + step);
    }
}
