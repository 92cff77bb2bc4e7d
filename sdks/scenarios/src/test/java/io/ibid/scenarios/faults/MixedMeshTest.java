package io.ibid.scenarios.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.scenarios.App;
import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Notation;
import io.ibid.scenarios.Photos;
import io.ibid.scenarios.Sdk;
import io.ibid.scenarios.ShopServer;
import io.ibid.scenarios.cpp.CppSdk;
import io.ibid.scenarios.go.GoSdk;
import io.ibid.scenarios.jvm.JavaSdk;
import io.ibid.scenarios.rust.RustSdk;
import io.ibid.testkit.Command;
import io.ibid.testkit.VirtualNetwork;
import io.ibid.testkit.VirtualNetwork.Cable;
import io.ibid.testkit.VirtualNetwork.Host;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Apps in four languages, each in a network namespace of its own, know the address of their server and of no other
 * device. Their logins permit only the orders of the north shop.
 */
@Tag("long")
final class MixedMeshTest {
    private static final String SERVER_ADDRESS = "10.8.0.1";
    private static final String ORDERS = "SELECT _id.dish AS dish FROM orders ORDER BY _id.dish";
    private static final String PIE = "SELECT * FROM orders WHERE _id.dish = 'pie'";

    private final List<App> apps = new ArrayList<>();
    private VirtualNetwork network;
    private Process server;
    private String url;

    @TempDir
    Path folder;

    /** An app, with its cables to the shop's network and to the server's. */
    private record Device(App app, Cable lan, Cable uplink) {}

    @BeforeEach
    void createNetwork() throws Exception {
        network = new VirtualNetwork();
    }

    @AfterEach
    void close() {
        apps.forEach(App::close);
        if (server != null) {
            server.destroyForcibly().onExit().join();
        }
        if (network != null) {
            network.close();
        }
    }

    @Test
    void apps_in_four_languages_converge_after_a_split() throws Exception {
        App office = startServerAndOffice();
        office.awaitSynced(office.insert("orders", Map.of("_id", Map.of("shop", "south", "dish", "lobster"))));
        Device till = join(new GoSdk(), "till");
        Device kitchen = join(new RustSdk(), "kitchen");
        Device display = join(new CppSdk(), "display");
        Device tablet = join(new JavaSdk(), "tablet");
        List<Device> shop = List.of(till, kitchen, display, tablet);
        for (Device device : shop) {
            device.app
                    .send("presence", Map.of())
                    .awaitEvent(graph -> names(graph.get("remote")).size() == 3);
        }
        order(till, "soup");
        awaitOrders(shop, "soup");

        display.lan.plugInto("annex");
        tablet.lan.plugInto("annex");
        Path photo = Photos.write(folder.resolve("pie.jpg"), 2_000_000);
        long withPhoto = till.app.insertPhoto("orders", Map.of("shop", "north", "dish", "pie"), photo);
        order(tablet, "tea");
        kitchen.app.write("UPDATE orders SET isCooked = true WHERE _id.dish = 'soup'", Map.of());
        display.app.write("UPDATE orders SET isShown = true WHERE _id.dish = 'soup'", Map.of());
        awaitOrders(List.of(till, kitchen), "pie", "soup");
        awaitOrders(List.of(display, tablet), "soup", "tea");

        display.lan.plugInto("shop");
        tablet.lan.plugInto("shop");
        awaitOrders(shop, "pie", "soup", "tea");
        for (Device device : shop) {
            awaitMergedSoup(device.app);
        }
        assertThat(office.rows(ORDERS)).isEqualTo(dishes("lobster"));

        // The till does not reach the server itself: the kitchen relays its orders and its photo.
        kitchen.uplink.plugInto("internet");
        office.await(ORDERS, dishes("lobster", "pie", "soup", "tea"));
        awaitMergedSoup(office);
        office.assertPhoto(PIE, photo);
        display.app.assertPhoto(PIE, photo);

        // Only the server itself confirms a commit.
        till.uplink.plugInto("internet");
        till.app.awaitSynced(withPhoto);
        for (Device device : shop) {
            assertThat(device.app.rows(ORDERS)).isEqualTo(dishes("pie", "soup", "tea"));
            device.app.finish();
        }
    }

    /** Starts the server, and on its host a manager's app that shows what the server has. */
    private App startServerAndOffice() throws Exception {
        Host host = network.host();
        host.connect("eth0", "internet", SERVER_ADDRESS + "/24");
        DriverProgram program = JavaSdk.program(System.getProperty("java.class.path"), ShopServer.class.getName());
        server = Command.of(host.command(program.words()))
                .arguments(folder, SERVER_ADDRESS)
                .errorsTo(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("server.log").toFile()))
                .start();
        url = server.inputReader().readLine();
        assertThat(url).as("the server's first line").startsWith("https://");
        App office = start(new JavaSdk().driver(), host, "office");
        office.startSync("manager");
        return office;
    }

    /** Starts an app, which logs in and then loses its way to the server. */
    private Device join(Sdk sdk, String name) throws Exception {
        Host host = network.host();
        int number = apps.size() + 1;
        Cable lan = host.connect("eth0", "shop", "10.9.0." + number + "/24");
        Cable uplink = host.connect("eth1", "internet", "10.8.0." + number + "/24");
        App app = start(sdk.driver().with("IBID_LAN_INTERFACES", "eth0"), host, name);
        app.logIn(name);
        uplink.unplug();
        app.run("describe", Map.of("name", name, "metadata", Map.of()));
        app.run("transports", Map.of("lan", true));
        app.startSync(name);
        return new Device(app, lan, uplink);
    }

    private App start(DriverProgram program, Host host, String name) throws Exception {
        DriverProgram onHost = new DriverProgram(host.command(program.words()), program.environment());
        apps.add(new App(onHost, folder.resolve(name), App.serverOptions(url, ShopServer.caFileIn(folder))));
        apps.getLast().subscribe("orders");
        return apps.getLast();
    }

    private static List<Object> names(Object peers) {
        return Notation.objects(peers).stream()
                .map(peer -> peer.get("name"))
                .filter(List.of("till", "kitchen", "display", "tablet")::contains)
                .toList();
    }

    private static void order(Device device, String dish) {
        device.app.insert("orders", Map.of("_id", Map.of("shop", "north", "dish", dish)));
    }

    private static void awaitOrders(List<Device> devices, String... names) {
        devices.forEach(device -> device.app.await(ORDERS, dishes(names)));
    }

    private static void awaitMergedSoup(App app) {
        app.await(
                "SELECT isCooked, isShown FROM orders WHERE _id.dish = 'soup'",
                List.of(Map.of("isCooked", true, "isShown", true)));
    }

    private static List<Map<String, String>> dishes(String... names) {
        return Stream.of(names).map(name -> Map.of("dish", name)).toList();
    }
}
