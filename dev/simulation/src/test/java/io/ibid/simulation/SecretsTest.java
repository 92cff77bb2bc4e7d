package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.Shops.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded runs in which devices write, change shops, crash, lose links, and have their logins expire or revoked. Every
 * id and every value is a planted secret, which no frame may carry to a device that has had no right to it since it was
 * written.
 */
@Tag("slow")
class SecretsTest {
    private static final List<String> SHOPS = List.of("a", "b");
    private static final int STEPS = 60;

    /** Longer than it takes to notice a dead link and to dial again. */
    private static final long SETTLE_MS = 45_000;

    /** @param entitled the devices that may have seen it */
    private record Secret(String text, String shop, Set<SimulatedPeer> entitled) {}

    private SplittableRandom random = new SplittableRandom(0);
    private final Shops shops = new Shops();
    private final Lab lab = shops.lab;
    private final Map<SimulatedPeer, List<SimulatedPeer>> dials = new LinkedHashMap<>();

    /** The shop of each device that has a valid login. */
    private final Map<SimulatedPeer, String> shopOf = new LinkedHashMap<>();

    private final List<Secret> secrets = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();

    /**
     * In seed 27, a device that has missed a revocation logs in again and meets the revoked device before the server.
     */
    static IntStream seeds() {
        return Boolean.getBoolean("ibid.long") ? IntStream.rangeClosed(1, 200) : IntStream.of(1, 2, 3, 27);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void each_shop_converges_on_its_own_secrets_only(int seed) {
        random = new SplittableRandom(seed);
        List<SimulatedPeer> reachable =
                new ArrayList<>(List.of(shops.server, shops.device(Permissions.ALL, shops.server)));
        for (int i = 0; i < 4; i++) {
            List<SimulatedPeer> targets = List.of(shops.server, pick(reachable.subList(1, reachable.size())));
            SimulatedPeer device = shops.device(Shops.of(SHOPS.get(i % 2)), targets.toArray(SimulatedPeer[]::new));
            dials.put(device, targets);
            shopOf.put(device, SHOPS.get(i % 2));
            reachable.add(device);
        }
        for (int step = 0; step < STEPS; step++) {
            step(pick(List.copyOf(dials.keySet())));
            lab.run(random.nextInt(20));
        }
        dials.keySet().stream()
                .filter(device -> !shopOf.containsKey(device))
                .toList()
                .forEach(device -> logIn(device, Grant.NEVER));
        lab.run(SETTLE_MS);
        shopOf.forEach(this::verify);
    }

    private void step(SimulatedPeer device) {
        switch (random.nextInt(14)) {
            case 0 -> logIn(device, Grant.NEVER);
            case 1 -> {
                logIn(device, shops.wallMs() + SETTLE_MS + 1_000);
                lab.run(1_000);
                shopOf.remove(device);
            }
            case 2 -> {
                shops.revoke(device);
                lab.run(SETTLE_MS);
                shopOf.remove(device);
            }
            case 3 -> lab.network.resetOne();
            case 4 -> {
                device.die(random.nextBoolean());
                lab.start(device, Objects.requireNonNull(dials.get(device)), ALL_PHOTOS);
            }
            case 5 -> deleteOrEvict();
            default -> write(random.nextInt(4) == 0 ? shops.server : device);
        }
    }

    private void logIn(SimulatedPeer device, long expiresAtMs) {
        String shop = pick(SHOPS);
        shops.logInAtServer(device, Shops.of(shop), expiresAtMs);
        shopOf.put(device, shop);
        entitle(device, shop);
        lab.run(SETTLE_MS);
    }

    private void entitle(SimulatedPeer device, String shop) {
        secrets.stream().filter(secret -> secret.shop.equals(shop)).forEach(secret -> secret.entitled.add(device));
    }

    /** A device writes new documents of any shop, and changes those that it holds. */
    private void write(SimulatedPeer author) {
        String id = ids.isEmpty() ? "" : pick(ids);
        if (id.isEmpty() || random.nextBoolean() || text(author, id).equals("nothing")) {
            String shop = pick(SHOPS);
            id = shop + "/" + plant(shop, author);
            ids.add(id);
        }
        shops.put(author, id, plant(id.substring(0, 1), author));
    }

    private void deleteOrEvict() {
        String id = ids.isEmpty() ? "" : pick(ids);
        SimulatedPeer office = lab.peers.get(1);
        if (!text(office, id).equals("nothing")) {
            boolean deletes = random.nextBoolean();
            lab.write(office, t -> {
                DocumentId document = DocumentId.of(Value.of(id));
                if (deletes) {
                    t.delete(PHOTOS, document);
                } else {
                    t.evict(PHOTOS, document);
                }
            });
        }
    }

    private String plant(String shop, SimulatedPeer author) {
        Secret secret = new Secret("<secret " + secrets.size() + ">", shop, new LinkedHashSet<>(List.of(author)));
        shopOf.forEach((device, its) -> {
            if (its.equals(shop)) {
                secret.entitled.add(device);
            }
        });
        secrets.add(secret);
        return secret.text;
    }

    private void verify(SimulatedPeer device, String shop) {
        assertThat(secrets)
                .as("secrets that reached %s", device.address())
                .noneMatch(secret -> !secret.entitled.contains(device) && shops.wasSent(device, secret.text));
        List<String> notSynced = Shops.notSynced(device);
        for (String id : ids) {
            if (id.startsWith(shop)) {
                assertThat(text(device, id))
                        .as("%s at %s", id, device.address())
                        .isEqualTo(text(shops.server, id));
            } else if (!notSynced.contains(id + " permissionDenied")) {
                assertThat(text(device, id))
                        .as("%s at %s", id, device.address())
                        .isEqualTo("nothing");
            }
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
