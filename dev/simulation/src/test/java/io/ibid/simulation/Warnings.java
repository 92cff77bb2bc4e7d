package io.ibid.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the warnings that a scenario logs. */
final class Warnings {
    private Warnings() {}

    static List<String> of(String loggerName, Runnable scenario) {
        Logger logger = (Logger) LoggerFactory.getLogger(loggerName);
        ListAppender<ILoggingEvent> warnings = new ListAppender<>();
        warnings.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(warnings);
        try {
            scenario.run();
        } finally {
            logger.detachAppender(warnings);
            logger.setLevel(null);
        }
        return warnings.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
