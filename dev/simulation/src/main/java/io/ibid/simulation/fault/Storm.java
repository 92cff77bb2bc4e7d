package io.ibid.simulation.fault;

import io.ibid.core.sync.wire.Message;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.Simulation;
import io.ibid.simulation.network.SimulatedNetwork.Connection;
import io.ibid.simulation.workload.ShopDay;
import io.ibid.simulation.workload.SubscriptionChanges;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults at the moments when they are most likely to expose a bug.
 *
 * <p>A session is idle nearly all the time, so a fault at a random moment rarely hits a handshake, a reconciliation or
 * the end of a backfill. Two such hits in a row occur once in thousands of runs. A storm therefore watches the
 * messages, and strikes a link or one of its ends while a message is in flight or being processed. Each seed picks some
 * kinds of messages and some kinds of faults, and omits the others, because one fault often hides the effect of another
 * (Groce et al., "Swarm Testing", 2012). One thread.
 */
public final class Storm {
    private static final long SHOP_LINK_US_MAX = 10_000_000;

    private final Simulation simulation;
    private final Machine machine;
    private final Faults faults;
    private final SubscriptionChanges subscriptionChanges;
    private final @Nullable ShopDay shop;
    private final SplittableRandom random;
    private final List<Fault> kinds;
    private final TreeMap<String, Double> riskByMessage = new TreeMap<>();

    /** Faults cause messages, which cause further faults, so their number must be bounded. */
    private int faultsLeft;

    private enum Fault {
        RESET,
        HALF_OPEN,
        DEATH,
        WRITE,
        SUBSCRIPTION,
        SCOPE,
        SHOP
    }

    public Storm(
            Simulation simulation,
            Machine machine,
            Faults faults,
            SubscriptionChanges subscriptionChanges,
            @Nullable ShopDay shop,
            SplittableRandom random) {
        this.shop = shop;
        this.simulation = simulation;
        this.machine = machine;
        this.faults = faults;
        this.subscriptionChanges = subscriptionChanges;
        this.random = random;
        this.kinds = Arrays.stream(Fault.values())
                .filter(fault -> fault != Fault.SHOP || shop != null)
                .filter(fault -> fault == Fault.RESET || random.nextInt(fault == Fault.SCOPE ? 4 : 2) == 0)
                .toList();
        this.faultsLeft = random.nextInt(20, 200);
    }

    /** In a shop, schedules the end of a new connection within a few seconds. */
    public void connected(Connection connection) {
        if (shop != null) {
            Runnable end = random.nextInt(8) == 0 ? connection::leaveHalfOpen : connection::reset;
            simulation.step(random.nextLong(SHOP_LINK_US_MAX), end);
        }
    }

    /**
     * May schedule a fault for this message. The fault never occurs at once, because the sender is in the middle of a
     * task.
     */
    public void onMessage(Connection connection, Message message) {
        if (faultsLeft > 0 && random.nextDouble() < risk(message)) {
            faultsLeft--;
            long withinUs = machine.latencyUsMax() + machine.workUsMax() + machine.syncUsMax();
            simulation.step(random.nextLong(withinUs) >> random.nextInt(6), () -> strike(connection, message));
        }
    }

    private double risk(Message message) {
        boolean isCommon = switch (message) {
            case Message.Chunk chunk -> chunk.lane() == 0;
            case Message.Cut cut -> cut.backfillLane() == 0;
            default -> message instanceof Message.Ack || message instanceof Message.Credit;
        };
        return riskByMessage.computeIfAbsent(
                message.label() + (isCommon ? " as ever" : ""),
                kind -> random.nextBoolean() ? 0 : random.nextDouble(isCommon ? 0.03 : 0.3));
    }

    private void strike(Connection connection, Message message) {
        SimulatedPeer peer = simulation.peer(random.nextBoolean() ? connection.from() : connection.to());
        Fault fault = kinds.get(random.nextInt(kinds.size()));
        simulation.trace(
                "storm",
                "strike",
                fault + " after " + message.label() + " of " + connection.from() + " to " + connection.to());
        switch (fault) {
            case RESET -> connection.reset();
            case HALF_OPEN -> connection.leaveHalfOpen();
            case DEATH -> faults.die(peer);
            case WRITE -> simulation.write(peer);
            case SUBSCRIPTION -> subscriptionChanges.changeSubscription(peer);
            case SCOPE -> subscriptionChanges.changeScope(peer);
            case SHOP -> Objects.requireNonNull(shop).act(peer);
        }
    }
}
