/** Ibid's host on a JVM. It has no API, and is open so that Ibid's other modules can use it at run time. */
open module ibid.jvm {
    requires transitive ibid.runtime;
    requires ibid.core;
    requires org.jspecify;
    requires org.slf4j;

    exports io.ibid.peer.engine to
            ibid.peer;
    exports io.ibid.peer.radio to
            ibid.lite;
    exports io.ibid.peer.runtime to
            ibid.server;

    uses io.ibid.peer.engine.StoreEngine;
    uses io.ibid.peer.radio.DriverFinder;
    uses io.ibid.peer.runtime.HttpListener;
    uses org.slf4j.spi.SLF4JServiceProvider;
}
