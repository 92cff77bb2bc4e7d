package io.ibid.scenarios.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.scenarios.App;
import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.Notation;
import io.ibid.scenarios.Photos;
import io.ibid.scenarios.go.GoSdk;
import io.ibid.scenarios.jvm.JavaSdk;
import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Programs;
import io.ibid.testkit.VirtualNetwork;
import io.ibid.testkit.VirtualNetwork.Cable;
import io.ibid.testkit.VirtualNetwork.Host;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Npm installs the two packed files as the guide says. Each app then runs in a network namespace of its own, and has a
 * shared key, no server and no address of another device.
 */
@Tag("long")
final class NodeMeshTest {
    private static final GuidePage GUIDE = GuidePage.of("web");
    private static final String KEY = SharedKey.generatePem();
    private static final String ORDERS = "SELECT _id FROM orders ORDER BY _id";

    private static Path node;
    private static Path project;

    private final List<App> apps = new ArrayList<>();
    private final List<Process> programs = new ArrayList<>();
    private VirtualNetwork network;

    @TempDir
    Path folder;

    private record Device(App app, Cable cable) {}

    /** Without install scripts, no package can run a compiler. */
    @BeforeAll
    static void install(@TempDir Path shared) throws Exception {
        node = Programs.requireNode();
        Path release = Files.createDirectory(shared.resolve("the release"));
        Path sdk = NodeSdk.packSdk();
        Files.copy(sdk, release.resolve(sdk.getFileName()));
        NodeSdk.packNative(release);
        project = Files.createDirectory(shared.resolve("app"));
        String installation = GUIDE.script("ibid-node-").replace("~/ibid-release", "'" + release + "'");
        NpmPackage.command(node, "bash", "-e", "-c", installation)
                .in(project)
                .with("npm_config_ignore_scripts", "true")
                .output();
    }

    @BeforeEach
    void createNetwork() throws Exception {
        network = new VirtualNetwork();
    }

    @AfterEach
    void close() {
        apps.forEach(App::close);
        programs.forEach(program -> program.destroyForcibly().onExit().join());
        if (network != null) {
            network.close();
        }
    }

    @Test
    void apps_in_three_languages_converge_after_a_split() throws Exception {
        Device till = join(NodeSdk.driverIn(project), "till");
        Device tablet = join(new JavaSdk().driver(), "tablet");
        Device kitchen = join(new GoSdk().driver(), "kitchen");
        awaitPeers(till, "kitchen", "tablet");
        awaitPeers(tablet, "kitchen", "till");
        awaitPeers(kitchen, "tablet", "till");
        till.app.insert("orders", Map.of("_id", "soup"));
        awaitOrders(List.of(tablet, kitchen), "soup");

        till.cable.unplug();
        Path pie = Photos.write(folder.resolve("pie.jpg"), 2_000_000);
        Path tea = Photos.write(folder.resolve("tea.jpg"), 300_000);
        till.app.insertPhoto("orders", "pie", pie);
        till.app.write("UPDATE orders SET isPaid = true WHERE _id = 'soup'", Map.of());
        tablet.app.insertPhoto("orders", "tea", tea);
        kitchen.app.write("UPDATE orders SET isCooked = true WHERE _id = 'soup'", Map.of());
        awaitPeers(till);
        awaitOrders(List.of(tablet, kitchen), "soup", "tea");
        awaitOrders(List.of(till), "pie", "soup");

        till.cable.plugInto("shop");
        awaitOrders(List.of(till, tablet, kitchen), "pie", "soup", "tea");
        for (App app : apps) {
            app.await(
                    "SELECT isPaid, isCooked FROM orders WHERE _id = 'soup'",
                    List.of(Map.of("isPaid", true, "isCooked", true)));
            app.assertPhoto("SELECT * FROM orders WHERE _id = 'pie'", pie);
            app.assertPhoto("SELECT * FROM orders WHERE _id = 'tea'", tea);
        }
        for (App app : apps) {
            app.finish();
        }
    }

    @Test
    void the_two_apps_of_the_guide_print_the_orders_of_both() throws Exception {
        Files.writeString(project.resolve("shop.pem"), KEY);
        Files.writeString(project.resolve("orders.mjs"), GUIDE.blocks("js").getFirst());
        List<Path> screens = new ArrayList<>();
        for (String start : GUIDE.script("node orders.mjs").lines().toList()) {
            Host host = network.host();
            host.connect("eth0", "shop", "10.9.0." + (screens.size() + 1) + "/24");
            screens.add(Files.createTempFile(folder, "screen-", ".txt"));
            Object[] words = host.command(List.of("sh", "-c", "exec " + start)).toArray();
            programs.add(NpmPackage.command(node, words)
                    .in(project)
                    .with("IBID_LAN_INTERFACES", "eth0")
                    .outputTo(screens.getLast())
                    .start());
        }

        assertThat(screens).hasSize(2);
        for (Path screen : screens) {
            Wait.until(() -> Files.readString(screen), text -> text.contains("Orders: soup, tea"));
        }
    }

    private Device join(DriverProgram driver, String name) throws Exception {
        Host host = network.host();
        Cable cable = host.connect("eth0", "shop", "10.9.0." + (apps.size() + 1) + "/24");
        DriverProgram onHost = new DriverProgram(host.command(driver.words()), driver.environment());
        App app = new App(onHost.with("IBID_LAN_INTERFACES", "eth0"), folder.resolve(name), Map.of("privateKey", KEY));
        apps.add(app);
        app.subscribe("orders");
        app.run("describe", Map.of("name", name, "metadata", Map.of()));
        app.run("transports", Map.of("lan", true));
        app.run("sync", Map.of("active", true));
        return new Device(app, cable);
    }

    /** Waits until the device's presence graph has exactly these remote peers, which are in alphabetical order. */
    private static void awaitPeers(Device device, String... names) {
        device.app
                .send("presence", Map.of())
                .awaitEvent(graph -> Notation.objects(graph.get("remote")).stream()
                        .map(peer -> String.valueOf(peer.get("name")))
                        .sorted()
                        .toList()
                        .equals(List.of(names)));
    }

    private static void awaitOrders(List<Device> devices, String... ids) {
        List<Map<String, String>> rows =
                Stream.of(ids).map(id -> Map.of("_id", id)).toList();
        devices.forEach(device -> device.app.await(ORDERS, rows));
    }
}
