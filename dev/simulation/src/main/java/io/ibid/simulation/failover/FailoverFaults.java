package io.ibid.simulation.failover;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Injects faults into a cluster. It also simulates the placement, which reacts to a fault late, and without informing
 * the old leader.
 */
public final class FailoverFaults {
    private static final long SHORT_US = 2_000_000;
    /** Longer than the time after which a leader gives up its term. */
    private static final long LONG_US = 14_000_000;

    private final FailoverContext run;
    private final SplittableRandom random;
    private final List<SimulatedServer> servers;
    private SimulatedServer assigned;
    private long endUs;

    public FailoverFaults(FailoverContext run, List<SimulatedServer> servers) {
        this.run = run;
        this.random = run.random();
        this.servers = servers;
        this.assigned = servers.getFirst();
    }

    /** Starts the servers, and injects faults until that time. */
    public void start(long untilUs) {
        endUs = untilUs;
        run.log().setFaultRate(random.nextInt(3) == 0 ? 0 : random.nextInt(10));
        run.log().setQuota(random.nextInt(4) == 0 ? random.nextLong(20_000, 200_000) : 0);
        servers.forEach(SimulatedServer::start);
        repeat(() -> assigned.lead(), 1_000_000);
        repeat(this::strike, 8_000_000);
    }

    private void repeat(Runnable task, long intervalUsMax) {
        later(intervalUsMax, () -> {
            task.run();
            repeat(task, intervalUsMax);
        });
    }

    private void later(long delayUsMax, Runnable task) {
        run.time().after(random.nextLong(delayUsMax), () -> {
            if (run.time().nowUs() < endUs) {
                task.run();
            }
        });
    }

    /** Injects one fault, usually at the leader. */
    public void strike() {
        if (run.time().nowUs() >= endUs) {
            return;
        }
        SimulatedServer victim = random.nextInt(3) == 0 ? anyServer() : assigned;
        long us = random.nextLong(random.nextInt(5) == 0 ? LONG_US : SHORT_US);
        switch (random.nextInt(12)) {
            case 0 -> crash(victim, "crash", () -> victim.kill(false));
            case 1 -> crash(victim, "power cut", () -> victim.kill(true));
            case 2 -> crash(victim, "lost disk", victim::loseDisk);
            case 3, 4 -> disturb(victim, "pause", () -> victim.pauseFor(us));
            case 5, 6 -> disturb(victim, "deaf", () -> victim.deafenFor(us));
            case 7 -> disturb(victim, "mute", () -> victim.muteFor(us));
            case 8 -> inject("log", "outage", () -> run.log().goDownFor(us));
            case 9 -> inject(victim.name(), "checkpoint", () -> run.log().checkpoint(victim.disk()));
            case 10 -> inject("log", "forgery", () -> run.log().add(null));
            default -> reassign();
        }
    }

    private void crash(SimulatedServer victim, String fault, Runnable effect) {
        disturb(victim, fault, effect);
        later(SHORT_US, victim::start);
    }

    private void disturb(SimulatedServer victim, String fault, Runnable effect) {
        inject(victim.name(), fault, effect);
        if (victim.equals(assigned) && random.nextInt(3) > 0) {
            later(SHORT_US / 4, this::reassign);
        }
    }

    private void inject(String who, String fault, Runnable effect) {
        run.events().add(who, fault, "");
        effect.run();
    }

    private void reassign() {
        SimulatedServer previous = assigned;
        assigned = anyServer();
        inject(assigned.name(), "assign", assigned::lead);
        if (!previous.equals(assigned)) {
            later(random.nextBoolean() ? 1_000 : LONG_US, () -> {
                if (!previous.equals(assigned)) {
                    previous.resign();
                }
            });
        }
    }

    private SimulatedServer anyServer() {
        return servers.get(random.nextInt(servers.size()));
    }

    /**
     * Ends the faults, starts the servers that are down, and returns the assigned leader. Pauses and outages expire by
     * themselves.
     */
    public SimulatedServer end() {
        run.log().setFaultRate(0);
        servers.forEach(SimulatedServer::start);
        servers.stream().filter(server -> !server.equals(assigned)).forEach(SimulatedServer::resign);
        return assigned;
    }
}
