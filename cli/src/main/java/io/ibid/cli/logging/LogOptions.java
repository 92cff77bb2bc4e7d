package io.ibid.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options of {@code serve} and {@code peer} for the log on stderr. */
public final class LogOptions {
    enum Format {
        TEXT,
        JSON
    }

    enum Verbosity {
        ERROR,
        WARN,
        INFO,
        DEBUG
    }

    @Option(
            names = "--log-format",
            paramLabel = "text|json",
            description = "Format of the log on stderr; json writes one object per line. Default: text.")
    private Format format = Format.TEXT;

    @Option(
            names = "--log-level",
            paramLabel = "LEVEL",
            description = "The least severe messages that are logged: error, warn, info or debug. Default: warn.")
    private @Nullable Verbosity level;

    /** Configures the log of this process, and with JSON also the command's own messages. */
    public void apply(CommandLine command) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        if (level != null) {
            // Libraries stay at INFO: at DEBUG the web server logs request headers, which hold API keys.
            root.setLevel(level == Verbosity.DEBUG ? Level.INFO : Level.toLevel(level.name()));
            context.getLogger("io.ibid").setLevel(Level.toLevel(level.name()));
            context.getLogger("org.apache.kafka").setLevel(level == Verbosity.DEBUG ? Level.INFO : Level.OFF);
        }
        if (format == Format.JSON) {
            if (root.getAppender("stderr") instanceof OutputStreamAppender<ILoggingEvent> stderr
                    && stderr.getEncoder() instanceof LayoutWrappingEncoder<ILoggingEvent> encoder) {
                encoder.setLayout(new JsonLayout());
            }
            command.setErr(new PrintWriter(new JsonLineWriter(command.getErr()), true));
        }
    }

    /**
     * Turns the notes and errors that a command prints into JSON events, so that stderr holds nothing else. Each flush
     * ends an event.
     */
    static final class JsonLineWriter extends Writer {
        private final Writer target;
        private final StringBuilder pending = new StringBuilder();

        JsonLineWriter(Writer target) {
            this.target = target;
        }

        @Override
        public synchronized void write(char[] characters, int offset, int length) {
            pending.append(characters, offset, length);
        }

        @Override
        public synchronized void flush() throws IOException {
            String message = pending.toString().strip();
            pending.setLength(0);
            if (!message.isEmpty()) {
                String level =
                        message.startsWith("error: ") ? "ERROR" : message.startsWith("warning: ") ? "WARN" : "INFO";
                target.write(JsonLayout.line(JsonLayout.fields(Instant.now(), level, "io.ibid.cli", message)));
            }
            target.flush();
        }

        @Override
        public void close() throws IOException {
            flush();
        }
    }
}
