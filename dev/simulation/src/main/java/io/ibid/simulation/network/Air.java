package io.ibid.simulation.network;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The radio medium of a run: a line along which {@link Antenna}s move, discover each other and connect. One thread. */
public final class Air {
    /** The interval of advertisements, and of the checks whether links are still in range. */
    static final long TICK_US = 250_000;

    /**
     * @param loss the share of advertisements that are missed, of dials that fail, and of packets that are sent again
     * @param linksMax the number of links that each antenna can have
     * @param bytesPerSecond the bandwidth of an antenna, for both directions of all its links together
     */
    public record Physics(double rangeMetres, double loss, int linksMax, int bytesPerSecond) {
        public static final Physics BLUETOOTH_LE = new Physics(15, 0.05, 7, 20_000);
    }

    final VirtualTime time;
    final SimulatedNetwork network;
    final Physics physics;
    final List<Antenna> antennas = new ArrayList<>();
    final List<RadioLink> links = new ArrayList<>();
    private final SplittableRandom random;
    private long ticks;

    public Air(VirtualTime time, SimulatedNetwork network, Physics physics, SplittableRandom random) {
        this.time = time;
        this.network = network;
        this.physics = physics;
        this.random = random;
        time.after(TICK_US, this::tick);
    }

    /** @param address the device's address in the network */
    public Antenna add(String address, double metres) {
        Antenna antenna = new Antenna(this, address, metres);
        antennas.add(antenna);
        return antenna;
    }

    boolean loses() {
        return random.nextDouble() < physics.loss();
    }

    String newHandle() {
        return Long.toHexString(random.nextLong());
    }

    private void tick() {
        ticks++;
        antennas.forEach(Antenna::step);
        List.copyOf(links).forEach(RadioLink::supervise);
        for (int i = 0; i < antennas.size(); i++) {
            antennas.get(i).listen(ticks + i);
        }
        time.after(TICK_US, this::tick);
    }
}
