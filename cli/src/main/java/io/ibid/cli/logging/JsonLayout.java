package io.ibid.cli.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Printable;
import java.time.Instant;

/** Writes each event as one JSON object on one line. */
final class JsonLayout extends LayoutBase<ILoggingEvent> {
    @Override
    public String doLayout(ILoggingEvent event) {
        Value.Struct.Builder fields = fields(
                        event.getInstant(),
                        event.getLevel().toString(),
                        event.getLoggerName(),
                        String.valueOf(event.getFormattedMessage()))
                .put("thread", Value.of(event.getThreadName()));
        IThrowableProxy failure = event.getThrowableProxy();
        if (failure != null) {
            fields.put(
                    "exception", Value.of(ThrowableProxyUtil.asString(failure).stripTrailing()));
        }
        return line(fields);
    }

    static Value.Struct.Builder fields(Instant time, String level, String logger, String message) {
        return Value.Struct.builder()
                .put("time", Value.of(time.toString()))
                .put("level", Value.of(level))
                .put("logger", Value.of(logger))
                .put("message", Value.of(message));
    }

    static String line(Value.Struct.Builder fields) {
        return Printable.json(fields.build()) + System.lineSeparator();
    }
}
