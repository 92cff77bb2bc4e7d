package io.ibid.bridge.calls;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.value.Value;
import io.ibid.peer.logging.LogRouter;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.LogEvents;
import io.ibid.runtime.statement.StatementFailures;
import io.ibid.runtime.statement.StatementFailures.FailureLine;
import java.nio.file.Path;
import org.slf4j.event.Level;

/** The calls {@code log.*}, for the one log of the process. */
final class LogCalls {
    /** The logger of the lines that the application and its SDK write. */
    private static final String APPLICATION = "io.ibid.app";

    private LogCalls() {}

    static void register(Calls calls, Offload offload) {
        Logs.install(LogRouter.INSTANCE);
        calls.register("log.get", LogCalls::get);
        calls.register("log.set", LogCalls::set);
        LogEvents.register(calls, (isVerbose, listener) -> LogRouter.INSTANCE.watch(listener));
        calls.register("log.write", LogCalls::write);
        StatementFailures failures = new StatementFailures();
        calls.register("log.invalidArguments", request -> {
            String code = ErrorCode.QUERY_ARGUMENTS_INVALID.text();
            failures.log(FailureLine.of(request.text("query"), null, code, "An argument cannot be stored"));
            request.reply(Value.NULL);
        });
        calls.register("log.export", request -> {
            Path file = Arguments.path(request, "path");
            Offloaded.<Value>run(
                    offload, () -> Value.of(LogRouter.INSTANCE.export(file)), request::reply, request::fail);
        });
    }

    private static void get(Call request) {
        request.reply(Value.Struct.EMPTY
                .with("isEnabled", Value.of(LogRouter.INSTANCE.isEnabled()))
                .with("minimumLevel", Value.of(LogEvents.nameOf(LogRouter.INSTANCE.minimum()))));
    }

    private static void set(Call request) {
        LogRouter router = LogRouter.INSTANCE;
        boolean isEnabled = request.has("isEnabled") ? request.flag("isEnabled") : router.isEnabled();
        Level minimum = request.has("minimumLevel") ? levelIn(request, "minimumLevel") : router.minimum();
        if (request.has("file")) {
            router.setTextFile(request.text("file").isEmpty() ? null : Arguments.path(request, "file"));
        }
        if (request.has("toStderr")) {
            router.setForwarding(request.flag("toStderr"));
        }
        router.setEnabled(isEnabled);
        router.setMinimum(minimum);
        request.reply(Value.NULL);
    }

    private static void write(Call request) {
        LogRouter.INSTANCE.log(APPLICATION, levelIn(request, "level"), request.text("message"), null);
        request.reply(Value.NULL);
    }

    private static Level levelIn(Call request, String name) {
        return request.choice(name, Level.values(), LogEvents::nameOf);
    }
}
