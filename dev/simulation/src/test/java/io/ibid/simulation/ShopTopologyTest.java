package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.mesh.SubscriptionSummary;
import io.ibid.core.mesh.Topic;
import io.ibid.simulation.ModelMesh.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The links that the devices of many shops on one LAN choose, in whatever order they start. Each login may read the
 * menu.
 */
@Tag("slow")
class ShopTopologyTest {

    private static final int MANAGER = -1;
    private static final SubscriptionSummary TILL = subscriptions(1);
    private static final SubscriptionSummary KITCHEN = subscriptions(2);

    /** @param shop {@link #MANAGER} for a device that belongs to all shops */
    private record Device(int shop, Role role) {}

    private final List<Device> devices = new ArrayList<>();
    private final Map<Integer, Device> started = new TreeMap<>();

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Boolean.getBoolean("ibid.long") ? 40 : 2);
    }

    private static SubscriptionSummary subscriptions(int filter) {
        return SubscriptionSummary.of(List.of(Topic.filtered("orders", filter), Topic.whole("menu")));
    }

    private static Permissions permissions(String readRule, String writeRule) {
        return Permissions.parse("""
                {"read": {"queriesByCollection": {"orders": ["%s"], "menu": ["true"]}},
                 "write": {"queriesByCollection": {"orders": ["%s"]}}}
                """.formatted(readRule, writeRule));
    }

    private static Permissions of(int shop) {
        return permissions("_id.shop == " + shop, "_id.shop == " + shop);
    }

    private static Role honest(SubscriptionSummary subscriptions, Permissions permissions) {
        return new Role(subscriptions, permissions, permissions);
    }

    private void add(int shops, int each, IntFunction<Role> role) {
        for (int i = 0; i < shops * each; i++) {
            devices.add(new Device(i % shops, role.apply(i % shops)));
        }
    }

    /** Starts the devices in a random order: all at once for an even seed, else seconds apart. */
    private ModelMesh start(int seed) {
        ModelMesh mesh = new ModelMesh(seed);
        Random random = new Random(seed);
        Collections.shuffle(devices, random);
        for (Device device : devices) {
            started.put(mesh.join(device.role()), device);
            mesh.run(seed % 2 == 0 ? 0 : random.nextInt(4_000));
        }
        return mesh;
    }

    private void assertShopsAreConnected(ModelMesh mesh) {
        mesh.settle(90);
        assertThat(mesh.shape().islands()).isEqualTo(1);
        for (int shop : started.values().stream()
                .map(Device::shop)
                .filter(shop -> shop >= 0)
                .distinct()
                .toList()) {
            List<Integer> members = started.keySet().stream()
                    .filter(number ->
                            List.of(shop, MANAGER).contains(started.get(number).shop()))
                    .toList();
            assertThat(mesh.shapeOf(members).islands())
                    .as("islands of shop %d", shop)
                    .isEqualTo(1);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void ten_shops_with_kitchens_also_after_tills_have_changed_shops(int seed) {
        add(10, 4, shop -> honest(TILL, of(shop)));
        add(10, 1, shop -> honest(KITCHEN, of(shop)));
        ModelMesh mesh = start(seed);
        assertShopsAreConnected(mesh);

        for (int number = 0; number < 10; number++) {
            Device moved = new Device(number, honest(TILL, of(number)));
            started.put(number, moved);
            mesh.logIn(number, moved.role());
        }
        assertShopsAreConnected(mesh);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void rules_that_cannot_be_compared(int seed) {
        add(6, 4, shop -> honest(TILL, permissions("_id LIKE '" + shop + "%'", "_id LIKE '" + shop + "%'")));
        assertShopsAreConnected(start(seed));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void displays_that_may_only_read(int seed) {
        add(8, 1, shop -> honest(TILL, of(shop)));
        add(8, 2, shop -> honest(TILL, permissions("_id.shop == " + shop, "false")));
        assertShopsAreConnected(start(seed));
    }

    /** Every till would prefer a link of its own to the manager, who alone may write the menu. */
    @ParameterizedTest
    @MethodSource("seeds")
    void a_manager_who_may_do_everything(int seed) {
        add(2, 8, shop -> honest(TILL, of(shop)));
        devices.add(new Device(MANAGER, honest(TILL, Permissions.ALL)));
        assertShopsAreConnected(start(seed));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void half_of_the_tills_run_the_last_release(int seed) {
        add(2, 3, shop -> honest(TILL, of(shop)));
        add(2, 3, shop -> new Role(TILL, of(shop), null));
        assertShopsAreConnected(start(seed));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void another_shop_runs_the_last_release(int seed) {
        add(2, 4, shop -> honest(TILL, of(shop)));
        for (int i = 0; i < 12; i++) {
            devices.add(new Device(-2, new Role(TILL, of(2), null)));
        }
        assertShopsAreConnected(start(seed));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void peers_that_claim_every_right_split_no_shop(int seed) {
        add(2, 5, shop -> honest(TILL, of(shop)));
        for (int i = 0; i < 3; i++) {
            devices.add(new Device(-2, new Role(TILL, of(2), Permissions.ALL)));
        }
        assertShopsAreConnected(start(seed));
    }
}
