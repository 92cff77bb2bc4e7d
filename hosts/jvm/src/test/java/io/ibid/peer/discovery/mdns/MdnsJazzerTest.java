package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.discovery.mdns.MdnsProtocolTest.SOURCE;
import static io.ibid.peer.discovery.mdns.MdnsProtocolTest.records;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.FuzzTarget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Random;

/**
 * A packet arrives from a peer and from an ordinary DNS client. What this peer sends afterwards must still be well
 * formed.
 */
class MdnsJazzerTest implements FuzzTarget {
    private static final InetSocketAddress CLIENT = new InetSocketAddress(SOURCE.getAddress(), 40_000);
    private static final String NAME = "0123456789abcdef";

    private final ServiceRecords own = records(NAME);

    MdnsJazzerTest() throws IOException {}

    @Override
    public List<byte[]> seeds() throws IOException {
        ServiceRecords other = records("fedcba9876543210");
        List<ServiceCache.KnownAnswer> known =
                List.of(new ServiceCache.KnownAnswer(NAME, 100), new ServiceCache.KnownAnswer(other.name(), 70));
        return List.of(
                other.announcement(),
                other.goodbye(),
                own.goodbye(),
                other.query(List.of()),
                other.query(known),
                MdnsProtocolTest.pointer(other.name(), 120));
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        MdnsProtocol protocol = new MdnsProtocol(own, 0, new Random(1), record -> {});
        try {
            protocol.onPacket(input, SOURCE, true, 0);
            protocol.onPacket(input, CLIENT, true, 0);
        } catch (IOException rejected) {
            return false;
        }
        for (byte[] packet : protocol.takeDue(1_000)) {
            assertThat(MdnsMessage.parse(packet, NAME)).isNotNull();
        }
        return true;
    }
}
