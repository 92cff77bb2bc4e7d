package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.platform.TlsProvider;
import io.ibid.testkit.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** The first bytes of a connection, which arrive before any authentication. */
class ClientHelloJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() throws Exception {
        return List.of(hello("ibid-login"), hello("ibid-shared-key", "ibid-login"));
    }

    private static byte[] hello(String... protocols) throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        TlsProvider.SYSTEM.offer(engine, protocols);
        ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), out);
        return Arrays.copyOf(out.array(), out.position());
    }

    @Override
    public boolean accepts(byte[] input) {
        List<String> offered = ClientHello.offeredProtocols(input);
        if (offered == null) {
            assertThat(ClientHello.offeredProtocols(Arrays.copyOf(input, 33 << 10)))
                    .as("the wait for more bytes is bounded")
                    .isNotNull();
            return false;
        }
        assertThat(String.join("", offered)).hasSizeLessThan(input.length);
        return !offered.isEmpty();
    }
}
