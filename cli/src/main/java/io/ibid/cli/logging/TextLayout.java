package io.ibid.cli.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.LayoutBase;
import io.ibid.transfer.message.Printable;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;

/**
 * Writes each event as exactly one line of text. A message may quote what a client sent, so line breaks and control
 * characters are escaped: they could forge a line, or reach a terminal.
 */
public final class TextLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

    @Override
    public String doLayout(ILoggingEvent event) {
        String logger = event.getLoggerName();
        StringBuilder line = new StringBuilder("%s %-5s %s: %s"
                .formatted(
                        TIME.format(event.getInstant().atZone(ZoneId.systemDefault())),
                        event.getLevel(),
                        logger.substring(logger.lastIndexOf('.') + 1),
                        event.getFormattedMessage()));
        for (IThrowableProxy failure = event.getThrowableProxy(); failure != null; failure = failure.getCause()) {
            line.append("; caused by ")
                    .append(failure.getClassName())
                    .append(": ")
                    .append(failure.getMessage());
            Arrays.stream(failure.getStackTraceElementProxyArray())
                    .limit(1)
                    .forEach(frame -> line.append(' ').append(frame));
        }
        return Printable.line(line.toString()) + System.lineSeparator();
    }
}
