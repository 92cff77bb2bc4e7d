package io.ibid.acceptance;

import io.ibid.testbed.LocalKafka;

/**
 * The broker that the tests of one JVM share; each test uses topics of its own. {@code -Dibid.kafka=HOST:PORT} names a
 * running one instead. A test that stops brokers starts its own with {@link LocalKafka#start(java.nio.file.Path, int)}.
 */
public final class TestKafka {
    private static String bootstrap = System.getProperty("ibid.kafka");

    private TestKafka() {}

    /** {@code HOST:PORT}. The first call starts the broker. */
    public static synchronized String bootstrap() {
        if (bootstrap == null) {
            bootstrap = LocalKafka.startTemporary().bootstrap();
        }
        return bootstrap;
    }
}
