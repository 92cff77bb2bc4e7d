package io.ibid.peer.runtime;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.ibid.peer.logging.LogRouter;
import io.ibid.testkit.Wait;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** What was logged by one part of the program since this was made. */
public final class LogLines implements AutoCloseable {
    private final Logger logger;
    private Runnable restoreLevels = () -> {};
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
    };

    public LogLines(String loggerName) {
        logger = (Logger) LoggerFactory.getLogger(loggerName);
        appender.setContext(logger.getLoggerContext());
        appender.start();
        logger.addAppender(appender);
    }

    /** Also collects debug lines, until it is closed. */
    public LogLines withDebug() {
        logger.setLevel(ch.qos.logback.classic.Level.DEBUG);
        LogRouter.INSTANCE.setMinimum(Level.DEBUG);
        restoreLevels = () -> {
            logger.setLevel(null);
            LogRouter.INSTANCE.setMinimum(Level.INFO);
        };
        return this;
    }

    /** Level and text of each line. */
    public List<String> lines() {
        return lines;
    }

    /** Waits until so many lines contain a text. */
    public void await(String text, int count) {
        Wait.explained(() -> "waited for " + count + " times \"" + text + "\" in " + lines)
                .untilTrue(
                        () -> lines.stream().filter(line -> line.contains(text)).count() >= count);
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        restoreLevels.run();
    }
}
