package io.ibid.simulation.fault;

import io.ibid.core.mesh.Candidate;
import io.ibid.core.mesh.ConnectionChooser;
import io.ibid.core.mesh.RadioScheduler;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.Simulation;
import io.ibid.simulation.network.Air;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Gives devices radios. They then walk in and out of range, switch their adapters off and on, and join and leave a LAN.
 * One thread.
 */
public final class Roaming {
    private static final double RANGE_METRES = Air.Physics.BLUETOOTH_LE.rangeMetres();
    private static final String LAN = "lan";

    private final Simulation simulation;
    private final List<SimulatedPeer> devices;
    private final SplittableRandom random;
    private final double spacingMetres;
    private final boolean hasLan;

    public Roaming(Simulation simulation, List<SimulatedPeer> devices, SplittableRandom random) {
        this.simulation = simulation;
        this.devices = devices;
        this.random = random;
        this.spacingMetres = random.nextDouble(1, RANGE_METRES);
        this.hasLan = random.nextBoolean();
        Air.Physics physics = new Air.Physics(
                RANGE_METRES, random.nextDouble(0.2), random.nextInt(4, 8), Air.Physics.BLUETOOTH_LE.bytesPerSecond());
        Air air = new Air(simulation.time(), simulation.network(), physics, random.split());
        devices.forEach(device -> device.addRadio(air, anyPlace()));
    }

    private double anyPlace() {
        return random.nextDouble(spacingMetres * devices.size());
    }

    /** Makes one random device move, switch its adapter off, or change its LAN. */
    public void injectOne() {
        if (devices.isEmpty()) {
            return;
        }
        SimulatedPeer device = devices.get(random.nextInt(devices.size()));
        switch (random.nextInt(hasLan ? 8 : 6)) {
            case 0 -> {
                simulation.trace(device.address(), "radio", "off");
                device.antenna().setPowered(false);
                simulation.step(random.nextLong(10_000_000), () -> {
                    simulation.trace(device.address(), "radio", "on");
                    device.antenna().setPowered(true);
                });
            }
            case 6 ->
                setLan(
                        device,
                        devices.stream().filter(other -> random.nextBoolean()).toList());
            case 7 -> setLan(device, List.of());
            default -> {
                double place = anyPlace();
                simulation.trace(device.address(), "walk", "to " + Math.round(place) + " m");
                device.antenna().walkTo(place, random.nextDouble(0.5, 5));
            }
        }
    }

    private void setLan(SimulatedPeer device, List<SimulatedPeer> discovered) {
        SimulatedPeer.Process process = device.process();
        if (process != null) {
            simulation.trace(
                    device.address(),
                    LAN,
                    discovered.stream().map(SimulatedPeer::address).toList());
            ConnectionChooser chooser = process.database().chooser();
            chooser.disconnect(transport -> !transport.equals(RadioScheduler.TRANSPORT), "the LAN has changed");
            chooser.setCandidates(
                    LAN,
                    discovered.stream()
                            .map(other -> Candidate.onLan(
                                    List.of(other.address()), other.peerKey().toString()))
                            .toList());
        }
    }

    /**
     * Connects each device that holds an interrupted transfer to all others. Such a transfer waits a day for its
     * sender, and must be freed once the two meet.
     */
    public void reunite() {
        for (SimulatedPeer device : devices) {
            SimulatedPeer.Process process = device.process();
            if (process != null && process.stagedBytes() > 0) {
                devices.stream()
                        .filter(other -> other != device)
                        .forEach(other -> process.database().sync().connect(other.address()));
            }
        }
    }

    /** Lines the devices up, each in range of the next. */
    public void settle() {
        for (int i = 0; i < devices.size(); i++) {
            devices.get(i).antenna().moveTo(i * spacingMetres);
            devices.get(i).antenna().setPowered(true);
        }
    }
}
