package io.ibid.simulation;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.database.Database;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.Air;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Devices with nothing but Bluetooth walk through a cabin of 60 m and take orders, in virtual time. Each walks to a
 * random place at 0.5 to 1.4 m/s and stands there for five seconds on average, also after the last order. One thread.
 */
public final class CabinRun {
    private static final double LENGTH_METRES = 60;
    private static final long STEP_US = 100_000;
    private static final int STEPS_PER_PAUSE = 50;

    /** Each device takes an order every 15 seconds on average. */
    private static final int STEPS_PER_ORDER = 150;

    private static final long AGREEMENT_US_MAX = 600_000_000;

    /**
     * @param agreementMs the time from the last order until every device has every order
     * @param airtimeShare the average share of a radio's capacity that was used
     * @param presenceShare the share of a radio's capacity that presence messages used
     */
    public record Report(long agreementMs, double airtimeShare, double presenceShare, int orders, long dials) {}

    private record Attendant(SimulatedPeer device, Set<DocumentKey> orders) {}

    private final VirtualTime time = new VirtualTime();
    private final SplittableRandom random;
    private final List<Attendant> crew = new ArrayList<>();
    private int orders;
    private long lastOrderUs;
    private long presenceBytes;

    private CabinRun(long seed, int devices) {
        this.random = new SplittableRandom(seed);
        Machine machine = Machine.quick(8 << 20, 1 << 20, 256 << 20).withSlowDisks(10_000);
        SimulatedNetwork network =
                new SimulatedNetwork(time, random.split(), machine.latencyUsMax(), machine.bytesPerSecond());
        network.onArrival((end, channel, bytes) -> presenceBytes += channel == ChannelId.PRESENCE.number() ? bytes : 0);
        Air air = new Air(time, network, Air.Physics.BLUETOOTH_LE, random.split());
        for (int i = 0; i < devices; i++) {
            SimulatedPeer device =
                    new SimulatedPeer(time, network, machine, random.split(), i, false, SimulatedPeer.DATABASE);
            device.addRadio(air, random.nextDouble(LENGTH_METRES));
            Set<DocumentKey> held = new TreeSet<>();
            device.start(List.of(), List.of("SELECT * FROM orders"))
                    .database()
                    .listen(commit -> commit.touched().forEach(touch -> held.add(touch.key())));
            crew.add(new Attendant(device, held));
        }
    }

    /**
     * @param serviceMs how long orders are taken
     * @throws Violation if the devices do not agree within ten minutes after that
     */
    public static Report run(long seed, int devices, long serviceMs) {
        return new CabinRun(seed, devices).serve(serviceMs * 1_000);
    }

    private Report serve(long serviceUs) {
        while (time.nowUs() < serviceUs) {
            for (Attendant attendant : crew) {
                if (random.nextInt(STEPS_PER_ORDER) == 0) {
                    takeOrder(attendant.device());
                }
            }
            walk();
        }
        takeOrder(crew.getFirst().device());
        while (crew.stream().anyMatch(attendant -> attendant.orders().size() < orders)) {
            if (time.nowUs() - lastOrderUs > AGREEMENT_US_MAX) {
                throw new Violation("I5", "the devices of the cabin do not agree within ten minutes");
            }
            walk();
        }
        double capacityBytes = time.nowUs() / 1e6 * Air.Physics.BLUETOOTH_LE.bytesPerSecond() * crew.size();
        return new Report(
                (time.nowUs() - lastOrderUs) / 1_000,
                crew.stream()
                                .mapToLong(one -> one.device().antenna().carriedBytes())
                                .sum()
                        / capacityBytes,
                2 * presenceBytes / capacityBytes, // a byte occupies both ends
                orders,
                crew.stream().mapToLong(one -> one.device().antenna().dials()).sum());
    }

    private void walk() {
        for (Attendant attendant : crew) {
            if (!attendant.device().antenna().isWalking() && random.nextInt(STEPS_PER_PAUSE) == 0) {
                attendant.device().antenna().walkTo(random.nextDouble(LENGTH_METRES), random.nextDouble(0.5, 1.4));
            }
        }
        time.runUntil(time.nowUs() + STEP_US);
    }

    private void takeOrder(SimulatedPeer device) {
        lastOrderUs = time.nowUs();
        Value.Struct order = Value.Struct.builder()
                .put("_id", Value.of("order-" + orders++))
                .put("seat", Value.of(random.nextInt(300)))
                .put("item", Value.of("tomato juice with salt and pepper, without ice"))
                .put("attendant", Value.of(device.address()))
                .put("status", Value.of("open"))
                .build();
        Database database = Objects.requireNonNull(device.process()).database();
        database.writer()
                .submit(
                        head -> {
                            Transaction transaction =
                                    head.transaction(database.settings().writing());
                            transaction.insert("orders", order, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
                            return transaction.seal();
                        },
                        decided -> {
                            if (decided instanceof Decided.Failed(Throwable cause)) {
                                throw new Violation("broken", cause);
                            }
                        });
    }
}
