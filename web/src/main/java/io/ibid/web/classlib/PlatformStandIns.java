package io.ibid.web.classlib;

import io.ibid.core.platform.StaticOf;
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
}
