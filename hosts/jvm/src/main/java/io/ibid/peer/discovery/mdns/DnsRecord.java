package io.ibid.peer.discovery.mdns;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * A resource record of the class IN.
 *
 * @param data the record's data, without the target
 * @param target the name with which the data of a PTR or SRV record ends; empty for other types
 */
@SuppressWarnings("ArrayRecordComponent") // records are compared with isSameAs
record DnsRecord(String name, int type, long ttlSeconds, byte[] data, String target) {
    static final int A = 1;
    static final int PTR = 12;
    static final int TXT = 16;
    static final int AAAA = 28;
    static final int SRV = 33;
    static final int ANY = 255;

    /** The priority, the weight and the port. */
    static final int SRV_DATA_BYTES = 6;

    private static final int ATTRIBUTE_BYTES_MAX = 255;

    static DnsRecord pointer(String name, int ttlSeconds, String target) {
        return new DnsRecord(name, PTR, ttlSeconds, new byte[0], target);
    }

    static DnsRecord service(String name, int ttlSeconds, String host, int port) {
        ByteBuffer data = ByteBuffer.allocate(SRV_DATA_BYTES).putShort(SRV_DATA_BYTES - Short.BYTES, (short) port);
        return new DnsRecord(name, SRV, ttlSeconds, data.array(), host);
    }

    static DnsRecord address(String host, int ttlSeconds, InetAddress address) {
        return new DnsRecord(host, address instanceof Inet4Address ? A : AAAA, ttlSeconds, address.getAddress(), "");
    }

    /** Returns a TXT record (RFC 6763, section 6). Without attributes, it holds one empty string. */
    static DnsRecord text(String name, int ttlSeconds, Map<String, String> attributes) throws IOException {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            byte[] bytes = (attribute.getKey() + "=" + attribute.getValue()).getBytes(UTF_8);
            if (bytes.length > ATTRIBUTE_BYTES_MAX) {
                throw new IOException("the attribute " + attribute.getKey() + " is too long for a TXT record");
            }
            data.write(bytes.length);
            data.write(bytes);
        }
        return new DnsRecord(name, TXT, ttlSeconds, attributes.isEmpty() ? new byte[1] : data.toByteArray(), "");
    }

    /** Returns the complete attributes of a TXT record that have a value. The first one of each key counts. */
    Map<String, String> attributes() {
        Map<String, String> attributes = new HashMap<>();
        int offset = 0;
        while (offset < data.length) {
            int length = Byte.toUnsignedInt(data[offset++]);
            if (offset + length > data.length) {
                break;
            }
            String attribute = new String(data, offset, length, UTF_8);
            int equals = attribute.indexOf('=');
            if (equals > 0) {
                attributes.putIfAbsent(attribute.substring(0, equals), attribute.substring(equals + 1));
            }
            offset += length;
        }
        return attributes;
    }

    /** Whether the records differ at most in their TTLs. */
    boolean isSameAs(DnsRecord other) {
        return type == other.type
                && name.equalsIgnoreCase(other.name)
                && Arrays.equals(data, other.data)
                && target.equalsIgnoreCase(other.target);
    }
}
