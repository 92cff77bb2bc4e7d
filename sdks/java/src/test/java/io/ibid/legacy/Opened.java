package io.ibid.legacy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.testkit.FreePort;
import java.io.IOException;
import java.nio.file.Path;

/** Databases of these tests. */
final class Opened {

    private Opened() {}

    static Ditto open(Path directory) {
        return DittoFactory.create(new DittoConfig.Builder("cars")
                .persistenceDirectory(directory.toFile())
                .build());
    }

    /** Configures a port on which the first peer listens and to which the second connects, once both have started. */
    static void connect(Ditto listening, Ditto connecting) throws IOException {
        int port = FreePort.choose();
        listening.updateTransportConfig(config ->
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port));
        connecting.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
    }
}
