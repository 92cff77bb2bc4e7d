package io.ibid.bridge.calls;

import static io.ibid.bridge.calls.Devices.awaitCars;
import static io.ibid.bridge.calls.Devices.execute;
import static io.ibid.bridge.calls.Devices.field;
import static io.ibid.bridge.calls.Devices.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.Wait;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two hosts find each other through a discovery or a radio that the application supplies through calls. */
@Tag("slow")
class AppPlatformTest {
    private static final String LOOPBACK = "{'networks': [{'name': 'home', 'addresses': ['127.0.0.1']}]}";

    private final Value.Struct mesh = Devices.withSharedKey();

    @TempDir
    private Path folder;

    private TestClient open(String name) {
        return new TestClient(folder.resolve(name), mesh);
    }

    @Test
    void twoHostsConnectThroughADiscoveryOfTheirOwn() {
        Devices.onLoopback(() -> {
            try (TestClient galley = open("galley");
                    TestClient cabin = open("cabin")) {
                TestClient.Sent galleyWishes = galley.send("discovery.serve", "{}");
                TestClient.Sent cabinWishes = cabin.send("discovery.serve", "{}");
                galley.send("discovery.setNetworks", LOOPBACK).reply();
                join(galley, "galley");
                join(cabin, "cabin");
                cabinWishes.event("{'isActive': true, 'services': []}");
                cabin.send("discovery.setNetworks", LOOPBACK).reply();

                Value.Struct galleyService = service(galleyWishes);
                Value.Struct cabinService = service(cabinWishes);
                cabin.send("a", "discovery.found", galleyService).reply();
                galley.send("a", "discovery.found", cabinService).reply();
                awaitCars(galley, 2);
                awaitCars(cabin, 2);
                cabin.send("transports.observe", "{}").event("{'source': 'Mdns', 'condition': 'Ok'}");

                cabin.send("sync.reconnect", "{}").reply();
                assertThat(field(service(cabinWishes), "port")).isEqualTo(field(cabinService, "port"));
                cabin.send("sync.stop", "{}");
                cabinWishes.event("{'isActive': false, 'services': []}");
            }
        });
    }

    private static Value.Struct service(TestClient.Sent wishes) {
        Value wish = wishes.event("{'serviceType': '_ibid._tcp.local.', 'services': [{'network': 'home'}]}");
        Value first = ((Value.Array) field(wish, "services")).elements().getFirst();
        return ((Value.Struct) first).with("ttlMs", Value.of(Wait.LIMIT_MS));
    }

    @Test
    void aDiscoveryTakesOnlyIpAddressesAndBoundedLists() {
        try (TestClient till = open("till")) {
            assertThat(Json.write(till.send("discovery.setNetworks", LOOPBACK).error()))
                    .contains("discovery.serve");
            till.send("discovery.serve", "{}");
            assertThat(Json.write(till.send("discovery.serve", "{}").error())).contains("Another watch");
            for (String address : List.of("localhost", "127.0.0.256", "")) {
                assertThat(Json.write(till.send("discovery.setNetworks", networks(1, address))
                                .error()))
                        .contains("validation/invalid", "IP addresses");
            }
            till.send("discovery.setNetworks", networks(64, "fe80::1%en0")).reply();
            assertThat(Json.write(till.send("discovery.setNetworks", networks(65, "::1"))
                            .error()))
                    .contains("at most 64");
        }
    }

    private static String networks(int count, String address) {
        return IntStream.range(0, count)
                .mapToObj(n -> "{'name': 'en" + n + "', 'addresses': ['" + address + "']}")
                .collect(Collectors.joining(", ", "{'networks': [", "]}"));
    }

    @Test
    void twoHostsFindEachOtherIfTheirRadiosAdvertiseNoToken() {
        try (TestClient galley = open("galley");
                TestClient cabin = open("cabin");
                TestAir air = new TestAir(galley, cabin)) {
            air.omitTokens();
            join(galley, "galley");
            join(cabin, "cabin");
            awaitCars(cabin, 2);
        }
    }

    @Test
    void twoHostsSyncAPhotoOverARadioOfTheirOwnAndResumeAfterItsLinkBreaks() {
        byte[] photo = IntStream.range(0, 20_000)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
        try (TestClient galley = open("galley");
                TestClient cabin = open("cabin");
                TestAir air = new TestAir(galley, cabin)) {
            Value token = Devices.addPhoto(galley, photo);
            join(galley, "galley");
            join(cabin, "cabin");
            awaitCars(cabin, 3);
            assertThat(Devices.fetchPhoto(cabin, token)).isEqualTo(photo);
            cabin.send("presence.observe", "{}")
                    .event("{'localPeer': {'connections': [{'connectionType': 'Bluetooth'}]}}");

            air.breakLinks();
            execute(cabin, "INSERT INTO cars DOCUMENTS ({`_id`: `later`})");
            awaitCars(galley, 4);

            TestClient.Sent conditions = cabin.send("transports.observe", "{}");
            conditions.event("{'source': 'Bluetooth', 'condition': 'Ok'}");
            air.withdrawDrivers();
            conditions.event("{'source': 'Bluetooth', 'condition': 'NoBleHardware'}");
            cabin.send("presence.observe", "{}").event("{'remotePeers': []}");
        }
    }
}
