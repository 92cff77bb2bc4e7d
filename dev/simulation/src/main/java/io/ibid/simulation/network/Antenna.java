package io.ibid.simulation.network;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Links;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.ConnectionChooser;
import io.ibid.core.mesh.RadioScheduler;
import io.ibid.core.mesh.RadioScheduler.Scan;
import io.ibid.simulation.network.SimulatedNetwork.Port;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One device's radio in the {@link Air}. It outlives the device's processes, and asserts that their schedulers never
 * scan and dial at once. One thread.
 */
public final class Antenna {
    /** The time to connect, read the channel's number and open the channel. */
    private static final long CONNECT_US = 600_000;

    private static final long DIAL_TIMEOUT_US = 10_000_000;

    /** A low-power scan listens for one second in ten. */
    private static final int WINDOW_TICKS = 4;

    private static final int WINDOW_DISTANCE_TICKS = 40;
    private static final int NEAREST_DBM = -40;
    private static final int FARTHEST_DBM = -95;

    private final Air air;
    private final String address;
    private double metres;
    private double goalMetres;
    private double metresPerSecond;
    private boolean isPowered = true;
    private @Nullable Driver driver;
    private long busyUntilUs;
    private long carriedBytes;
    private long dials;

    Antenna(Air air, String address, double metres) {
        this.air = air;
        this.address = address;
        moveTo(metres);
    }

    /** Attaches a new process of the device. */
    public void attach(Port process, PeerKey key, ConnectionChooser chooser) {
        driver = new Driver(process, key, chooser);
        setPowered(isPowered);
    }

    /** Returns the scheduler of the latest process. */
    public RadioScheduler scheduler() {
        return Objects.requireNonNull(driver).scheduler;
    }

    public void setPowered(boolean isOn) {
        isPowered = isOn;
        if (driver != null && driver.process.isUp()) {
            if (isOn) {
                driver.scheduler.start();
            } else {
                driver.scheduler.stop("the adapter is switched off");
            }
        }
    }

    public void moveTo(double place) {
        metres = place;
        goalMetres = place;
    }

    public void walkTo(double place, double speed) {
        goalMetres = place;
        metresPerSecond = speed;
    }

    public boolean isWalking() {
        return metres != goalMetres;
    }

    /** Returns the bytes sent and received, including handshakes and TLS, but without retransmissions. */
    public long carriedBytes() {
        return carriedBytes;
    }

    public long dials() {
        return dials;
    }

    void step() {
        double stride = metresPerSecond * Air.TICK_US / 1e6;
        metres = Math.clamp(goalMetres, metres - stride, metres + stride);
    }

    /** The distance as a share of the range. */
    private double distanceTo(Antenna other) {
        return Math.abs(metres - other.metres) / air.physics.rangeMetres();
    }

    void listen(long tick) {
        Driver own = driver;
        if (own == null || !own.scansAt(tick)) {
            return;
        }
        for (Antenna other : air.antennas) {
            Driver sender = other.driver;
            if (sender != null && own.reaches(sender) && !air.loses()) {
                int rssi = NEAREST_DBM + (int) ((FARTHEST_DBM - NEAREST_DBM) * distanceTo(other));
                own.scheduler.onSeen(sender.prefix, sender.handle, rssi);
            }
        }
    }

    /** The antenna as one process uses it. */
    final class Driver implements RadioScheduler.Radio {
        final Port process;
        private final int prefix;
        private final RadioScheduler scheduler;
        private String handle = "";
        private Scan scan = Scan.OFF;
        private boolean isDialing;

        private Driver(Port process, PeerKey key, ConnectionChooser chooser) {
            this.process = process;
            this.prefix = RadioScheduler.prefixOf(key);
            this.scheduler = new RadioScheduler(chooser, this);
        }

        String address() {
            return address;
        }

        private Antenna antenna() {
            return Antenna.this;
        }

        private boolean isOn() {
            return isPowered && process.isUp();
        }

        boolean reaches(Driver other) {
            return !equals(other) && isOn() && other.isOn() && distanceTo(other.antenna()) <= 1;
        }

        private boolean hasCapacity() {
            return air.links.stream().filter(link -> link.endsAt(this)).count() < air.physics.linksMax();
        }

        private boolean scansAt(long tick) {
            return scan == Scan.CONTINUOUS || (scan == Scan.LOW_POWER && tick % WINDOW_DISTANCE_TICKS < WINDOW_TICKS);
        }

        /** Reserves the airtime for a packet, and returns the time at which it ends. */
        long reserve(int bytes, int attempts) {
            carriedBytes += bytes;
            busyUntilUs = Math.max(busyUntilUs, air.time.nowUs())
                    + 1_000_000L * bytes * attempts / air.physics.bytesPerSecond();
            return busyUntilUs;
        }

        @Override
        public void advertise() {
            handle = air.newHandle();
        }

        @Override
        public void scan(Scan mode) {
            if (isDialing && mode != Scan.OFF) {
                throw new AssertionError(address + " scans while it dials");
            }
            scan = mode;
        }

        @Override
        public void dial(String candidate, String dialed, Links.Dialler dialler) {
            if (isDialing || scan != Scan.OFF) {
                throw new AssertionError(address + " dials while it scans or dials");
            }
            isDialing = true;
            dials++;
            air.time.after(CONNECT_US, () -> connect(dialed, dialler));
        }

        private void connect(String dialed, Links.Dialler dialler) {
            Driver target = air.antennas.stream()
                    .map(other -> other.driver)
                    .filter(other -> other != null && other.handle.equals(dialed) && reaches(other))
                    .findFirst()
                    .orElse(null);
            if (target == null) {
                air.time.after(DIAL_TIMEOUT_US - CONNECT_US, () -> fail(dialler, "the device does not answer"));
            } else if (!hasCapacity() || !target.hasCapacity() || air.loses()) {
                fail(dialler, "the channel did not open");
            } else {
                RadioLink link = new RadioLink(air, this, target, () -> fail(dialler, "the handshake was cut off"));
                link.shakeHands(() -> {
                    isDialing = false;
                    air.network.connect(link, dialler);
                });
            }
        }

        private void fail(Links.Dialler dialler, String cause) {
            isDialing = false;
            if (process.isUp()) {
                dialler.failed(new ConnectionFailure(ConnectionFailure.Kind.NO_RESPONSE, cause));
            }
        }
    }
}
