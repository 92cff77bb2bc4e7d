/**
 * Ibid's SDK. Applications compile against the exported packages; the module is open so that ibid.peer and ibid.server
 * can use the others at run time.
 */
open module ibid.lite {
    requires transitive org.jspecify;
    requires com.fasterxml.jackson.databind;
    requires ibid.core;
    requires javax.jmdns;
    requires org.slf4j;

    exports io.ibid;
    exports io.ibid.legacy;
    exports io.ibid.serialization;
    exports io.ibid.transports;
    exports io.ibid.peer.engine to
            ibid.peer;
    exports io.ibid.peer.runtime to
            ibid.server;

    uses io.ibid.peer.engine.StoreEngine;
    uses io.ibid.peer.runtime.HttpListener;
    uses io.ibid.transports.DittoRadio.Driver;
    uses org.slf4j.spi.SLF4JServiceProvider;
}
