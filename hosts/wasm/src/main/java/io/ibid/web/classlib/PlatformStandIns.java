package io.ibid.web.classlib;

import io.ibid.core.platform.StaticOf;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/** Services of the platform and of libraries. */
public final class PlatformStandIns {
    private PlatformStandIns() {}

    /** SLF4J finds its provider by reflection. The engine installs a sink in {@code Logs} instead. */
    @StaticOf(LoggerFactory.class)
    public static Logger getLogger(String name) {
        return NOPLogger.NOP_LOGGER;
    }

    /** TeaVM's method uses {@code DateTimeFormatter}, which reaches the calendars and their locale data. */
    public static String toString(Instant instant) {
        LocalDateTime utc = LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
        boolean omitsSeconds = utc.getSecond() == 0 && utc.getNano() == 0;
        return utc + (omitsSeconds ? ":00Z" : "Z");
    }
}
