package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without virtual threads each link takes a thread of the system. */
@Tag("slow")
class LinkLimitAcceptanceTest {
    @Test
    void without_virtual_threads_only_the_link_beyond_the_limit_is_rejected(@TempDir Path folder) throws Exception {
        String output = Command.java(
                        LinkLimitAcceptanceTest.class, "-Dibid.virtualThreads=false", "-XX:TieredStopAtLevel=1")
                .arguments(folder)
                .output();
        assertThat(output).contains("256 links are open", "the last accepted link is open");
    }

    public static void main(String[] arguments) throws Exception {
        Tuning patient = Tuning.production()
                .with(SyncThreshold.HANDSHAKE_TIMEOUT_MS, Wait.LIMIT_MS)
                .with(SyncThreshold.KEEPALIVE_TIMEOUT_MS, Wait.LIMIT_MS);
        try (Tuning.Scope scope = patient.install();
                Peers peers = new Peers(Path.of(arguments[0]))) {
            Ditto ditto = peers.open("till");
            Peers.connect(ditto);
            ditto.sync.start();
            int port = ditto.getTransportConfig().getListen().getTcp().getPort();
            List<Socket> sockets = new ArrayList<>();
            while (sockets.size() <= 256) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            assertThat(sockets.get(256).getInputStream().read()).isNegative();
            sockets.get(255).setSoTimeout(1);
            assertThatThrownBy(sockets.get(255).getInputStream()::readAllBytes)
                    .isInstanceOf(SocketTimeoutException.class);
            System.out.println("the last accepted link is open");
        }
    }
}
