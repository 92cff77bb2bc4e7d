package io.ibid.server.filter;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

/** A range of IP addresses in CIDR notation. */
public record Network(InetAddress address, int prefixBits) {

    /** Parses {@code 10.0.0.0/8}, {@code fd00::/8} or a single address. Returns null for any other string. */
    public static @Nullable Network parse(String text) {
        String[] parts = text.split("/", 2);
        InetAddress address = literal(parts[0]);
        if (address == null || (parts.length == 2 && !parts[1].matches("[0-9]{1,3}"))) {
            return null;
        }
        int addressBits = address.getAddress().length * Byte.SIZE;
        int prefixBits = parts.length == 2 ? Integer.parseInt(parts[1]) : addressBits;
        return prefixBits > addressBits ? null : new Network(address, prefixBits);
    }

    /** Parses an IP address without asking DNS. Returns null for any other string. */
    static @Nullable InetAddress literal(String text) {
        try {
            return IPAddress.isValid(text) ? InetAddress.getByName(text) : null;
        } catch (UnknownHostException malformed) {
            return null;
        }
    }

    boolean contains(InetAddress other) {
        byte[] own = address.getAddress();
        byte[] theirs = other.getAddress();
        BigInteger difference = new BigInteger(1, own).xor(new BigInteger(1, theirs));
        return own.length == theirs.length && difference.bitLength() <= own.length * Byte.SIZE - prefixBits;
    }
}
