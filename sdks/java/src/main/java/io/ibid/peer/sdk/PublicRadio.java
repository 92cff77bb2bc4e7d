package io.ibid.peer.sdk;

import io.ibid.peer.radio.DriverFinder;
import io.ibid.runtime.radio.ByteStream;
import io.ibid.runtime.radio.Radio;
import io.ibid.transports.DittoAdvertisementFrequency;
import io.ibid.transports.DittoAdvertisementPower;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoRadio;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/** Adapts a radio of the public API to the host's interface. */
public final class PublicRadio implements Radio {
    private final DittoRadio radio;

    private PublicRadio(DittoRadio radio) {
        this.radio = Objects.requireNonNull(radio, "open returned null");
    }

    /** Adapts a driver. Two adapters of one driver are equal, so setting a driver again does not reopen its radio. */
    public static Radio.Driver adapt(DittoRadio.Driver driver) {
        return new PublicDriver(driver);
    }

    public static Radio.Settings adapt(DittoRadio.Settings settings) {
        return new Radio.Settings(
                Power.valueOf(settings.advertisementPower().name()),
                Frequency.valueOf(settings.advertisementInterval().name()),
                settings.mtuRequest());
    }

    @Override
    public void advertise(byte[] advertisement) {
        radio.advertise(advertisement);
    }

    @Override
    public void scan(ScanMode mode) {
        radio.scan(DittoRadio.ScanMode.valueOf(mode.name()));
    }

    @Override
    public ByteStream dial(String handle) throws IOException {
        DittoByteStream stream = Objects.requireNonNull(radio.dial(handle), "dial returned null");
        return new ByteStream(stream.input(), stream.output());
    }

    @Override
    public void close() {
        radio.close();
    }

    /** Finds the first {@link DittoRadio.Driver} that the class path provides, such as that of ibid-bluez. */
    public static final class Finder implements DriverFinder {
        @Override
        public Radio.@Nullable Driver find() {
            Iterator<DittoRadio.Driver> drivers = ServiceLoader.load(
                            DittoRadio.Driver.class, DittoRadio.class.getClassLoader())
                    .iterator();
            return drivers.hasNext() ? adapt(drivers.next()) : null;
        }
    }

    private record PublicDriver(DittoRadio.Driver driver) implements Radio.Driver {
        @Override
        public Radio open(Listener listener, Settings settings) {
            DittoRadio.Settings publicSettings = new DittoRadio.Settings(
                    DittoAdvertisementPower.valueOf(
                            settings.advertisementPower().name()),
                    DittoAdvertisementFrequency.valueOf(
                            settings.advertisementInterval().name()),
                    settings.mtuRequest());
            return new PublicRadio(driver.open(new PublicListener(listener), publicSettings));
        }
    }

    private record PublicListener(Listener listener) implements DittoRadio.Listener {
        @Override
        public void onSeen(String handle, byte[] advertisement, int rssi) {
            listener.onSeen(handle, advertisement, rssi);
        }

        @Override
        public void onAccepted(DittoByteStream stream) {
            listener.onAccepted(new ByteStream(stream.input(), stream.output()));
        }

        @Override
        public void onCondition(List<DittoRadio.Problem> problems) {
            listener.onCondition(problems.stream()
                    .map(problem ->
                            new Problem(Problem.Kind.valueOf(problem.kind().name()), problem.cause(), problem.remedy()))
                    .toList());
        }
    }
}
