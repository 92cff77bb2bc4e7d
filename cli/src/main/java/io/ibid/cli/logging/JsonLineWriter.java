package io.ibid.cli.logging;

import java.io.IOException;
import java.io.Writer;
import java.time.Instant;

/**
 * Turns the notes and errors that a command prints into JSON events, so that stderr holds nothing else. Each flush ends
 * an event.
 */
final class JsonLineWriter extends Writer {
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
            String level = message.startsWith("error: ") ? "ERROR" : message.startsWith("warning: ") ? "WARN" : "INFO";
            target.write(JsonLayout.line(JsonLayout.fields(Instant.now(), level, "io.ibid.cli", message)));
        }
        target.flush();
    }

    @Override
    public void close() throws IOException {
        flush();
    }
}
