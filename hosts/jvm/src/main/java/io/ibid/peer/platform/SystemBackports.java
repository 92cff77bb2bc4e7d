package io.ibid.peer.platform;

import io.ibid.core.platform.StaticOf;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.Optional;
import java.util.Random;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/** Newer methods of files and other services of the system. See {@link io.ibid.core.platform}. */
public final class SystemBackports {

    private SystemBackports() {}

    @StaticOf(Path.class)
    public static Path of(String first, String... more) {
        return Paths.get(first, more);
    }

    @StaticOf(Files.class)
    public static String readString(Path file) throws IOException {
        return readString(file, StandardCharsets.UTF_8);
    }

    @StaticOf(Files.class)
    public static String readString(Path file, Charset charset) throws IOException {
        return charset.newDecoder()
                .decode(ByteBuffer.wrap(Files.readAllBytes(file)))
                .toString();
    }

    @StaticOf(Files.class)
    public static Path writeString(Path file, CharSequence text, OpenOption... options) throws IOException {
        ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        return Files.write(file, bytes, options);
    }

    @StaticOf(NetworkInterface.class)
    public static Stream<NetworkInterface> networkInterfaces() throws SocketException {
        Enumeration<NetworkInterface> all = NetworkInterface.getNetworkInterfaces();
        return all == null ? Stream.empty() : Collections.list(all).stream();
    }

    public static Stream<InetAddress> inetAddresses(NetworkInterface device) {
        return Collections.list(device.getInetAddresses()).stream();
    }

    public static <S> Optional<S> findFirst(ServiceLoader<S> loader) {
        Iterator<S> services = loader.iterator();
        return services.hasNext() ? Optional.of(services.next()) : Optional.empty();
    }

    public static long nextLong(Random random, long bound) {
        return nextLong(random, 0, bound);
    }

    public static long nextLong(Random random, long from, long to) {
        if (from >= to) {
            throw new IllegalArgumentException("the range from " + from + " to " + to + " is empty");
        }
        long count = to - from; // unsigned
        long mask = -1L >>> Long.numberOfLeadingZeros((count - 1) | 1);
        long offset;
        do {
            offset = random.nextLong() & mask;
        } while (Long.compareUnsigned(offset, count) >= 0);
        return from + offset;
    }
}
