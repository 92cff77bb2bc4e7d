/**
 * Ibid's SDK. Applications compile against the exported packages; the module is open so that ibid.peer and ibid.server
 * can use the others at run time.
 */
open module ibid.lite {
    requires transitive com.fasterxml.jackson.databind;
    requires transitive ibid.jvm;
    requires transitive org.jspecify;
    requires com.fasterxml.jackson.datatype.jdk8;
    requires ibid.core;
    requires org.slf4j;
    requires static tools.jackson.core;
    requires static tools.jackson.databind;

    exports io.ibid;
    exports io.ibid.legacy;
    exports io.ibid.serialization;
    exports io.ibid.transports;

    uses io.ibid.transports.DittoRadio.Driver;

    provides io.ibid.peer.radio.DriverFinder with
            io.ibid.peer.sdk.PublicRadio.Finder;
}
