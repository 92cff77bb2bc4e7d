package io.ibid.bridge.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Fields;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.RadioKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The driver of a radio that a client runs. The events of its watch are the engine's commands. Thread-safe. */
final class AppDriver implements Radio.Driver {
    private final RadioKind kind;
    private final Call watch;
    private @Nullable AppRadio last;
    private boolean isWithdrawn;

    AppDriver(RadioKind kind, Call watch) {
        this.kind = kind;
        this.watch = watch;
    }

    RadioKind kind() {
        return kind;
    }

    @Override
    public synchronized Radio open(Radio.Listener listener, Radio.Settings settings) {
        if (last != null) {
            last.close();
        }
        AppRadio radio = new AppRadio(watch, listener);
        last = radio;
        watch.emit(AppRadio.command("Open")
                .with("advertisementPower", Value.of(Fields.nameOf(settings.advertisementPower())))
                .with("advertisementInterval", Value.of(Fields.nameOf(settings.advertisementInterval())))
                .with("mtuRequest", Value.of(settings.mtuRequest())));
        if (isWithdrawn) {
            withdraw();
        }
        return radio;
    }

    /** Returns the radio that was opened last; null before the first one. */
    synchronized @Nullable AppRadio radio() {
        return last;
    }

    /** Ends the links, and reports a missing adapter from now on, because the client has cancelled its watch. */
    synchronized void withdraw() {
        isWithdrawn = true;
        if (last != null) {
            last.close();
            last.listener()
                    .onCondition(List.of(new Radio.Problem(
                            Radio.Problem.Kind.NO_ADAPTER,
                            "The application has withdrawn its " + kind.title() + " driver.",
                            "Give the database a driver again.")));
        }
    }
}
