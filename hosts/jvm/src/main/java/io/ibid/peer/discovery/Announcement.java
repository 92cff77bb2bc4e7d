package io.ibid.peer.discovery;

import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.stream.PeerAddress;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The details that a peer announces to its neighbours on one network interface. They are encrypted; see
 * {@link AnnouncementCipher}.
 */
record Announcement(PeerKey peer, long syncGroup, int port, List<InetAddress> addresses) {
    private static final int HEADER_BYTES = PeerKey.LENGTH + Integer.BYTES + Short.BYTES + Byte.BYTES;
    private static final int MAX_ADDRESS_BYTES = 16;

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + addresses.size() * (1 + MAX_ADDRESS_BYTES))
                .put(peer.bytes())
                .putInt((int) syncGroup)
                .putShort((short) port)
                .put((byte) addresses.size());
        for (InetAddress address : addresses) {
            byte[] bytes = address.getAddress();
            out.put((byte) bytes.length).put(bytes);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Ignores bytes after the addresses, so that later versions can add fields. */
    static Announcement decode(byte[] encoded) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
        PeerKey peer = PeerKey.of(read(in, PeerKey.LENGTH));
        long syncGroup = Integer.toUnsignedLong(in.readInt());
        int port = in.readUnsignedShort();
        List<InetAddress> addresses = new ArrayList<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            addresses.add(InetAddress.getByAddress(read(in, in.readUnsignedByte())));
        }
        if (addresses.isEmpty()) {
            throw new IOException("an announcement has no address");
        }
        return new Announcement(peer, syncGroup, port, List.copyOf(addresses));
    }

    private static byte[] read(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    /**
     * Returns the addresses at which to dial the peer. A link-local IPv6 address gets the interface that received the
     * announcement as its scope.
     */
    List<PeerAddress> addressesOn(String network) {
        return addresses.stream()
                .map(address -> address instanceof Inet6Address && address.isLinkLocalAddress()
                        ? address.getHostAddress() + "%" + network
                        : address.getHostAddress())
                .map(host -> new PeerAddress(host, port))
                .toList();
    }

    boolean isOnLoopback() {
        return addresses.stream().anyMatch(InetAddress::isLoopbackAddress);
    }
}
