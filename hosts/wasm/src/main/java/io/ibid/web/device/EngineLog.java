package io.ibid.web.device;

import static io.ibid.runtime.threshold.SdkThreshold.LOG_COLLECTION_BYTES;

import io.ibid.core.env.Logs;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Value;
import io.ibid.runtime.logging.Excerpt;
import io.ibid.runtime.logging.LogLine;
import io.ibid.runtime.logging.LogRows;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** The log of a worker. It sends each line to the pages, and keeps the latest in memory as {@code system:logs}. */
public final class EngineLog implements Logs.Sink, SystemCollection {
    /** What a kept line takes besides its message. */
    private static final int LINE_OVERHEAD_BYTES = 128;

    private final Deque<LogLine> latest = new ArrayDeque<>();
    private final Set<BiConsumer<Level, String>> watches = new LinkedHashSet<>();
    private final Set<BiConsumer<Level, String>> verboseWatches = new LinkedHashSet<>();
    private long latestBytes;
    private boolean wasObserved;

    /**
     * Passes each line of the level DEBUG or above to a listener, and returns the action that removes the listener. The
     * first listener also gets the lines from the opening of the database.
     *
     * @param isVerbose whether the listener gets the level TRACE too
     */
    public Runnable watch(boolean isVerbose, BiConsumer<Level, String> listener) {
        if (!wasObserved) {
            wasObserved = true;
            latest.forEach(line -> listener.accept(line.level(), line.message()));
        }
        watches.add(listener);
        if (isVerbose) {
            verboseWatches.add(listener);
        }
        return () -> {
            watches.remove(listener);
            verboseWatches.remove(listener);
        };
    }

    @Override
    public boolean isEnabled(String logger, Level level) {
        return level != Level.TRACE || !verboseWatches.isEmpty();
    }

    @Override
    public void log(String logger, Level level, String message, @Nullable Throwable failure) {
        String text = failure == null ? message : message + ": " + failure;
        if (level == Level.TRACE) {
            verboseWatches.forEach(watch -> watch.accept(level, text));
        } else {
            keep(new LogLine(Instant.now().atOffset(ZoneOffset.UTC), level, logger, Excerpt.of(text), null));
            watches.forEach(watch -> watch.accept(level, text));
        }
    }

    private void keep(LogLine line) {
        latest.addLast(line);
        latestBytes += bytes(line);
        while (LOG_COLLECTION_BYTES.isExceededBy(latestBytes)) {
            latestBytes -= bytes(latest.removeFirst());
        }
    }

    private static int bytes(LogLine line) {
        return LINE_OVERHEAD_BYTES + line.message().length();
    }

    @Override
    public String name() {
        return LogLine.COLLECTION;
    }

    @Override
    public List<Value.Struct> rows() {
        return LogRows.of(latest.stream().map(LogLine::json).toList());
    }

    /** The latest lines, as gzip of JSON lines. */
    public byte[] archive() {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(archive)) {
            for (LogLine line : latest) {
                gzip.write(line.json().getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return archive.toByteArray();
    }
}
