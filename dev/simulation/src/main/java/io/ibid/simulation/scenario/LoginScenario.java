package io.ibid.simulation.scenario;

import io.ibid.core.auth.Permissions;
import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.machine.Machine;
import java.util.SplittableRandom;

/**
 * A device loses its rights in each of three ways: they are narrowed, its login expires, or its login is revoked.
 * Neither the server nor the other device may then send it new writes, and it must catch up after its next login. The
 * seed decides the order and the restarts.
 */
public final class LoginScenario implements Scenario {
    private static final int SERVER = 0;
    private static final int RELAY = 1;
    private static final int DEVICE = 2;
    private static final long DAY_MS = 86_400_000;

    /** Long enough for every peer to reconnect and catch up. */
    private static final long SETTLE_MS = 20_000;

    private enum Loss {
        NARROWING,
        EXPIRY,
        REVOCATION
    }

    private final long seed;

    private LoginScenario(long seed) {
        this.seed = seed;
    }

    /** Returns the plan of a seed. The clocks agree, because each peer checks expiry by its own clock. */
    public static RunPlan plan(long seed) {
        return Scenarios.plan(seed, Ablation.NONE, Scenarios.serverAndTwoDevices(), new LoginScenario(seed))
                .with(Machine.quick(8 << 20, 1 << 20, 256 << 20));
    }

    @Override
    public void play(ScenarioDriver driver) {
        SplittableRandom random = new SplittableRandom(seed);
        driver.logInAsServer(SERVER);
        driver.start(SERVER, RELAY, DEVICE);
        driver.logInFor(RELAY, Permissions.ALL, DAY_MS);
        driver.logInFor(DEVICE, Permissions.ALL, DAY_MS);
        Loss[] losses = Loss.values();
        int first = random.nextInt(losses.length);
        for (int round = 0; round < losses.length; round++) {
            String id = "round" + round;
            lose(driver, losses[(first + round) % losses.length], id);
            driver.run(SETTLE_MS);
            if (random.nextBoolean()) {
                int restarted = random.nextInt(3);
                driver.stop(restarted);
                driver.start(restarted);
            }
            int author = random.nextBoolean() ? SERVER : RELAY;
            driver.put(author, id);
            driver.run(SETTLE_MS);
            driver.requireUnseen(DEVICE, id);

            driver.logInFor(DEVICE, Permissions.ALL, DAY_MS);
            driver.await(() -> driver.shows(DEVICE, id));
            driver.requireSeen(DEVICE, id, author);
        }
    }

    private static void lose(ScenarioDriver driver, Loss loss, String id) {
        switch (loss) {
            case NARROWING -> driver.logInFor(DEVICE, driver.allBut(id), DAY_MS);
            case EXPIRY -> driver.logInFor(DEVICE, Permissions.ALL, SETTLE_MS / 2);
            case REVOCATION -> driver.revoke(SERVER, DEVICE);
        }
    }
}
