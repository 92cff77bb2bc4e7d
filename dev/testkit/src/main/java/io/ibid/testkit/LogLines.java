package io.ibid.testkit;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Collects the lines of one logger, from its creation until it is closed. */
public final class LogLines implements AutoCloseable {
    private final Logger logger;
    private final @Nullable Level level;
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final List<String> failing = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getLevel() + " " + event.getFormattedMessage());
            if (failing.removeIf(event.getFormattedMessage()::contains)) {
                throw new OutOfMemoryError("planted");
            }
        }
    };

    public LogLines(String loggerName) {
        logger = (Logger) LoggerFactory.getLogger(loggerName);
        level = logger.getLevel();
        appender.setContext(logger.getLoggerContext());
        appender.start();
        logger.addAppender(appender);
    }

    /** Also collects debug lines, until it is closed. */
    public LogLines withDebug() {
        logger.setLevel(Level.DEBUG);
        return this;
    }

    /** Makes the logger throw an {@link OutOfMemoryError} at the first line that contains the text. */
    public LogLines withFullHeapAt(String text) {
        failing.add(text);
        return this;
    }

    /** Returns the level and text of each line. */
    public List<String> lines() {
        return lines;
    }

    /** Waits until {@code count} lines contain the text. */
    public void await(String text, int count) {
        Wait.explained(() -> "waited for " + count + " times \"" + text + "\" in " + lines)
                .untilTrue(
                        () -> lines.stream().filter(line -> line.contains(text)).count() >= count);
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        logger.setLevel(level);
    }
}
