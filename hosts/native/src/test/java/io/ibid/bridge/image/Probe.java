package io.ibid.bridge.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.bluez.LibcProbe;
import io.ibid.core.env.Logs;
import io.ibid.core.value.Sha256;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.platform.Processes;
import io.ibid.peer.platform.SlimTls;
import io.ibid.peer.platform.TlsProvider;
import io.ibid.simulation.RunOptions;
import io.ibid.simulation.SimulationRun;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

/** The program of the test image, which also runs on the JVM. Its first argument says what it shall print. */
final class Probe {
    private static final List<RunOptions> WORLDS = List.of(
            RunOptions.USUAL,
            RunOptions.STORMY,
            RunOptions.USUAL.tiny(),
            RunOptions.STORMY.tiny(),
            RunOptions.USUAL.inShops());

    /** The suites and the worlds provoke many warnings. */
    private static final class NoLog implements Logs.Sink {
        @Override
        public boolean isEnabled(String logger, Level level) {
            return false;
        }

        @Override
        public void log(String logger, Level level, String message, Throwable failure) {}
    }

    private Probe() {}

    public static void main(String[] arguments) throws Exception {
        Logs.install(new NoLog());
        switch (arguments[0]) {
            case "suite" -> runSuite(Class.forName(arguments[1]));
            case "worlds" -> runWorlds(Integer.parseInt(arguments[1]));
            case "algorithms" -> runAlgorithms();
            case "platform" -> describePlatform();
            case "machine" -> describeMachine();
            case "libc" -> LibcProbe.run(Probe::print);
            case "conscrypt" -> print(TlsProvider.CONSCRYPT.newContext());
            default -> throw new IllegalArgumentException(arguments[0]);
        }
    }

    private static void print(Object line) {
        System.out.println(line);
    }

    /** Runs the tests of a JUnit class that need no framework. */
    private static void runSuite(Class<?> type) throws ReflectiveOperationException {
        List<Method> methods = Stream.of(type.getDeclaredMethods())
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        for (Method method : methods) {
            ValueSource values = method.getAnnotation(ValueSource.class);
            if (Stream.of(method.getAnnotationsByType(Tag.class))
                    .anyMatch(tag -> tag.value().equals("long"))) {
                continue;
            }
            if (method.isAnnotationPresent(Test.class)) {
                runTest(methods, method);
            }
            for (String value : values == null ? new String[0] : values.strings()) {
                runTest(methods, method, value);
            }
        }
    }

    private static void runTest(List<Method> methods, Method test, Object... arguments)
            throws ReflectiveOperationException {
        Constructor<?> constructor = test.getDeclaringClass().getDeclaredConstructor();
        constructor.setAccessible(true);
        methods.forEach(method -> method.setAccessible(true));
        try {
            Object instance = constructor.newInstance();
            for (Method method : methods) {
                if (method.isAnnotationPresent(BeforeEach.class)) {
                    method.invoke(instance);
                }
            }
            test.invoke(instance, arguments);
            print("passed " + test.getName());
        } catch (InvocationTargetException failed) {
            print("FAILED " + test.getName() + ": " + failed.getCause());
        }
    }

    /** Prints each world's report, which has the checksum of all frames, and the hash of its trace. */
    private static void runWorlds(int count) {
        for (int seed = 0; seed < count; seed++) {
            MessageDigest trace = Sha256.digest();
            Object report = SimulationRun.run(
                    seed, WORLDS.get(seed % WORLDS.size()), line -> trace.update(line.getBytes(UTF_8)));
            print("world " + seed + " " + HexFormat.of().formatHex(trace.digest()) + " " + report);
        }
    }

    /** Covers every remainder of the unrolled loops, unaligned arrays, parts of blocks, and carries of the counter. */
    private static void runAlgorithms() throws Exception {
        Random random = new Random(1);
        for (int length = 0; length < 70_000; length += length < 600 ? 1 : 9_973) {
            byte[] data = bytes(random, length + 7);
            int offset = length % 8;
            int split = random.nextInt(length + 1);
            SecretKeySpec key = new SecretKeySpec(bytes(random, 16 + 8 * (length % 3)), "AES");

            Cipher gcm = Cipher.getInstance("AES/GCM/NoPadding");
            GCMParameterSpec nonce = new GCMParameterSpec(128, bytes(random, 12));
            gcm.init(Cipher.ENCRYPT_MODE, key, nonce);
            gcm.updateAAD(data, 0, split);
            byte[] sealed = gcm.doFinal(data, offset, length);
            byte[] opened = sealed.clone();
            gcm.init(Cipher.DECRYPT_MODE, key, nonce);
            gcm.updateAAD(data, 0, split);
            gcm.doFinal(opened, 0, opened.length, opened, 0);

            byte[] counter = bytes(random, 16);
            Arrays.fill(counter, length % 15, 15, (byte) -1);
            Cipher ctr = Cipher.getInstance("AES/CTR/NoPadding");
            ctr.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(counter));
            byte[] stream = new byte[length];
            ctr.doFinal(data, offset + split, length - split, stream, ctr.update(data, offset, split, stream, 0));

            CRC32C crc = new CRC32C();
            crc.update(data, offset, length);
            boolean isOpened = Arrays.equals(opened, 0, length, data, offset, offset + length);
            print(length + " " + hash(data) + " " + hash(sealed) + " " + isOpened + " " + hash(stream) + " "
                    + crc.getValue());
        }
    }

    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static String hash(byte[] bytes) {
        return HexFormat.of().formatHex(Sha256.digest().digest(bytes));
    }

    /** Prints what Ibid finds by reflection. */
    private static void describePlatform() throws Exception {
        TlsProvider tls = Platform.current().tls();
        try (SSLSocket socket =
                (SSLSocket) SSLContext.getDefault().getSocketFactory().createSocket()) {
            SlimTls.apply(socket);
            tls.offer(socket, "ibid");
            print("ALPN " + tls + " " + List.of(socket.getSSLParameters().getApplicationProtocols()));
            print("groups " + List.of(socket.getSSLParameters().getNamedGroups()));
        }
        Field intrinsics = Class.forName("io.ibid.core.platform.Intrinsics").getDeclaredField("FASTEST");
        intrinsics.setAccessible(true);
        print("intrinsics " + intrinsics.get(null).getClass().getSimpleName());
        CompletableFuture<Boolean> isVirtual = new CompletableFuture<>();
        for (int i = 0; i < 32; i++) {
            Platform.current().startIo("one of the first", isVirtual::join);
        }
        Platform.current()
                .startIo(
                        "probe", () -> isVirtual.complete(Thread.currentThread().isVirtual()));
        print("virtual threads " + isVirtual.get());
        print("process start " + Processes.startOf(Processes.currentId()).isPresent());
    }

    private static void describeMachine() {
        print("zone " + ZoneId.systemDefault());
        print("locale " + Locale.getDefault() + " " + System.getProperty("sun.jnu.encoding"));
        print("processors " + Runtime.getRuntime().availableProcessors());
        print("folder " + System.getProperty("user.dir"));
        print("random " + new SecureRandom().nextLong() + " " + new Random().nextLong());
    }
}
