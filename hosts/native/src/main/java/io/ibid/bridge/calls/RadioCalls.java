package io.ibid.bridge.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.Fields;
import io.ibid.runtime.calls.WatchKey;
import io.ibid.runtime.radio.Radio.Problem;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.sync.SyncLifecycle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls {@code radio.*}, with which an application is the driver of a radio. A report about a radio or a stream
 * that the engine has closed meanwhile is ignored. Loop only.
 */
final class RadioCalls {
    private static final int PROBLEMS_MAX = 16;

    private final SyncControl sync;
    private final Executor loop;
    private final SyncLifecycle lifecycle;
    private final Map<WatchKey, AppDriver> drivers = new HashMap<>();

    RadioCalls(OpenDatabase database, SyncLifecycle lifecycle) {
        this.sync = database.sync();
        this.loop = database.engine().loop();
        this.lifecycle = lifecycle;
    }

    void register(Calls calls) {
        calls.register("radio.serve", this::serve);
        calls.register("radio.condition", this::onCondition);
        calls.register("radio.seen", this::onSeen);
        calls.register("radio.dialled", this::onDialled);
        calls.register("radio.accepted", this::onAccepted);
        calls.register("radio.received", this::onReceived);
        calls.register("radio.written", request -> report(request, AppStream::onWritten));
        calls.register("radio.closed", request -> report(request, AppStream::onEnded));
    }

    /** The end of the watch does not bring the platform's driver back, which the application has chosen not to use. */
    private void serve(Call watch) {
        RadioKind kind = watch.choice("kind", RadioKind.values());
        if (drivers.values().stream().anyMatch(driver -> driver.kind() == kind)) {
            throw new IbidException(ErrorCode.VALIDATION, "Another watch serves " + kind.title() + "; cancel it first");
        }
        AppDriver driver = new AppDriver(kind, watch);
        drivers.put(WatchKey.of(watch), driver);
        watch.onCancel(() -> {
            drivers.remove(WatchKey.of(watch));
            driver.withdraw();
        });
        lifecycle.changeHost(() -> sync.radio(kind).setDriver(driver));
    }

    private @Nullable AppRadio radioOf(Call request) {
        AppDriver driver = drivers.get(WatchKey.inArgument(request, "radio"));
        return driver == null ? null : driver.radio();
    }

    private @Nullable AppStream streamOf(Call request) {
        long number = request.integer("stream");
        AppRadio radio = radioOf(request);
        return radio == null ? null : radio.stream(number);
    }

    private void onCondition(Call request) {
        List<Problem> problems = Arguments.objects(request, "problems", PROBLEMS_MAX).stream()
                .map(RadioCalls::problem)
                .toList();
        AppRadio radio = radioOf(request);
        if (radio != null) {
            radio.listener().onCondition(problems);
        }
        request.reply(Value.NULL);
    }

    private static Problem problem(Fields fields) {
        return new Problem(fields.choice("kind", Problem.Kind.values()), fields.text("cause"), fields.text("remedy"));
    }

    private void onSeen(Call request) {
        String address = request.text("address");
        byte[] advertisement = request.bytes("advertisement");
        int rssi = (int) request.integer("rssi", Byte.MIN_VALUE, Byte.MAX_VALUE);
        AppRadio radio = radioOf(request);
        if (radio != null) {
            radio.listener().onSeen(address, advertisement, rssi);
        }
        request.reply(Value.NULL);
    }

    private void onDialled(Call request) {
        long dial = request.integer("dial");
        AppRadio radio = radioOf(request);
        if (request.has("error")) {
            String error = request.text("error");
            request.reply(Value.of(radio != null && radio.onDialFailed(dial, error)));
        } else {
            long stream = request.integer("stream");
            request.reply(Value.of(radio != null && radio.onDialled(dial, stream)));
        }
    }

    private void onAccepted(Call request) {
        long stream = request.integer("stream");
        AppRadio radio = radioOf(request);
        request.reply(Value.of(radio != null && radio.onAccepted(stream)));
    }

    private void onReceived(Call request) {
        byte[] bytes = request.bytes("bytes");
        if (bytes.length > AppStream.RECEIVED_BYTES_MAX) {
            throw Fields.invalid("bytes", "at most " + AppStream.RECEIVED_BYTES_MAX + " bytes");
        }
        AppStream stream = streamOf(request);
        if (stream == null) {
            request.reply(Value.FALSE);
        } else {
            stream.onReceived(bytes, hasRoom -> loop.execute(() -> request.reply(Value.of(hasRoom))));
        }
    }

    private void report(Call request, Consumer<AppStream> event) {
        AppStream stream = streamOf(request);
        if (stream != null) {
            event.accept(stream);
        }
        request.reply(Value.NULL);
    }
}
