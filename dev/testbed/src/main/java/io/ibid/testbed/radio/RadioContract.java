package io.ibid.testbed.radio;

import io.ibid.peer.platform.Threads;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoRadio;
import io.ibid.transports.DittoRadio.Problem;
import io.ibid.transports.DittoRadio.ScanMode;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Checks two drivers against the contract of {@link DittoRadio}. It needs no test framework, so it also runs in a
 * virtual machine.
 */
public final class RadioContract {
    private static final int DIALS_MAX = 5;

    /** An adapter within range of the other one. */
    public record Device(DittoRadio.Driver driver, PowerSwitch power) {}

    /** Switches an adapter, as its user would. */
    @FunctionalInterface
    public interface PowerSwitch {
        void set(boolean isOn) throws Exception;
    }

    private record Sighting(String handle, byte[] advertisement) {}

    private record Link(DittoByteStream dialled, DittoByteStream accepted) {}

    private final Duration patience;
    private final Random random = new Random(1);

    /** @param patience the deadline of each step */
    public RadioContract(Duration patience) {
        this.patience = patience;
    }

    /** Throws at the first violation of the contract. */
    public void check(Device first, Device second) throws Exception {
        try (Probe one = new Probe(first);
                Probe other = new Probe(second)) {
            one.awaitPower(true);
            other.awaitPower(true);
            one.advertiseAnew();
            other.advertiseAnew();
            bytesCrossBothWaysUntilTheDiallerCloses(one, other);
            theListenerEndsABlockedWrite(other, one);
            other.advertiseAnew();
            theRadioReturnsWithItsAdapter(one, other);
            closingTheRadioEndsItsStreams(one, other);
        }
    }

    private void bytesCrossBothWaysUntilTheDiallerCloses(Probe dialler, Probe listener) throws Exception {
        Link link = connect(dialler, listener);
        for (int size : new int[] {1, 496, 497, 673, 20_000}) {
            Future<?> up = transfer(link.dialled(), link.accepted(), size);
            await(transfer(link.accepted(), link.dialled(), size));
            await(up);
        }
        requireEnd(link, link.dialled().input());
    }

    private void theListenerEndsABlockedWrite(Probe dialler, Probe listener) throws Exception {
        Link link = connect(dialler, listener);
        Future<?> write = write(link.dialled(), new byte[8 << 20]);
        await(inBackground(link.accepted().input()::read));
        link.accepted().output().close();
        requireFailure("a write of 8 MiB that nobody reads", write);
        link.dialled().output().close();
    }

    private void theRadioReturnsWithItsAdapter(Probe steady, Probe switched) throws Exception {
        Link link = connect(steady, switched);
        switched.radio.scan(ScanMode.CONTINUOUS);
        requireEnd(link, () -> switched.device.power().set(false));
        switched.awaitPower(false);
        steady.advertiseAnew();
        switched.device.power().set(true);
        switched.awaitPower(true);
        switched.awaitSighting(steady);
        switched.radio.scan(ScanMode.OFF);
    }

    private void closingTheRadioEndsItsStreams(Probe dialler, Probe listener) throws Exception {
        String handle = dialler.find(listener);
        requireEnd(connect(dialler, listener), dialler.radio);
        requireFailure("a dial of a closed radio", inBackground(() -> dialler.radio.dial(handle)));
    }

    /** Dials may fail now and then. The listener sends first, as it does in Ibid's handshake. */
    private Link connect(Probe dialler, Probe listener) throws Exception {
        for (int dials = 1; ; dials++) {
            String handle = dialler.find(listener);
            DittoByteStream dialled;
            try {
                dialled = await(inBackground(() -> dialler.radio.dial(handle)));
            } catch (ExecutionException failed) {
                if (dials == DIALS_MAX || !(failed.getCause() instanceof IOException)) {
                    throw failed;
                }
                continue;
            }
            Link link = new Link(dialled, take(listener.accepted, stream -> true, "an accepted stream"));
            await(transfer(link.accepted(), link.dialled(), 16));
            return link;
        }
    }

    private Future<?> transfer(DittoByteStream sender, DittoByteStream receiver, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        Future<?> write = write(sender, bytes);
        return inBackground(() -> {
            int difference = Arrays.mismatch(bytes, receiver.input().readNBytes(size));
            if (difference >= 0) {
                throw new AssertionError("byte " + difference + " of " + size + " is wrong or missing");
            }
            return await(write);
        });
    }

    private static Future<?> write(DittoByteStream stream, byte[] bytes) {
        return inBackground(() -> {
            stream.output().write(bytes);
            stream.output().flush();
            return bytes.length;
        });
    }

    private void requireEnd(Link link, AutoCloseable cause) throws Exception {
        Future<?> atDialler = readUntilEnd(link.dialled());
        Future<?> atListener = readUntilEnd(link.accepted());
        cause.close();
        requireFailure("the dialler's read after the end", atDialler);
        requireFailure("the listener's read after the end", atListener);
        link.dialled().input().close();
        link.accepted().input().close();
    }

    private static Future<?> readUntilEnd(DittoByteStream stream) {
        return inBackground(new DataInputStream(stream.input())::readByte);
    }

    private void requireFailure(String what, Future<?> call) throws Exception {
        try {
            await(call);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException) {
                return;
            }
            throw failed;
        }
        throw new AssertionError(what + " has succeeded");
    }

    private static <T> Future<T> inBackground(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        Threads.daemon("ibid-radio-contract", task).start();
        return task;
    }

    private <T> T await(Future<T> call) throws Exception {
        return call.get(patience.toNanos(), TimeUnit.NANOSECONDS);
    }

    private <T> T take(BlockingQueue<T> events, Predicate<T> isWanted, String what) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (true) {
            T event = events.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (event == null) {
                throw new AssertionError("the radio has not reported " + what);
            }
            if (isWanted.test(event)) {
                return event;
            }
        }
    }

    /** An open radio, and the events that it has reported. */
    private final class Probe implements DittoRadio.Listener, AutoCloseable {
        final BlockingQueue<Sighting> sightings = new LinkedBlockingQueue<>();
        final BlockingQueue<DittoByteStream> accepted = new LinkedBlockingQueue<>();
        final BlockingQueue<List<Problem>> conditions = new LinkedBlockingQueue<>();
        final byte[] advertisement = new byte[DittoRadio.ADVERTISEMENT_BYTES];
        final Device device;
        final DittoRadio radio;

        Probe(Device device) {
            this.device = device;
            this.radio = device.driver().open(this);
        }

        void advertiseAnew() {
            random.nextBytes(advertisement);
            radio.advertise(advertisement.clone());
        }

        String find(Probe other) throws InterruptedException {
            sightings.clear();
            radio.scan(ScanMode.CONTINUOUS);
            String handle = awaitSighting(other);
            radio.scan(ScanMode.OFF);
            return handle;
        }

        String awaitSighting(Probe other) throws InterruptedException {
            return take(
                            sightings,
                            seen -> Arrays.equals(seen.advertisement(), other.advertisement),
                            "the advertisement")
                    .handle();
        }

        void awaitPower(boolean isOn) throws InterruptedException {
            take(
                    conditions,
                    problems -> isOn
                            ? problems.stream()
                                    .allMatch(problem -> problem.kind().compareTo(Problem.Kind.UNAVAILABLE) > 0)
                            : problems.stream().anyMatch(problem -> problem.kind() == Problem.Kind.SWITCHED_OFF),
                    "that its adapter is " + (isOn ? "ready" : "off"));
        }

        @Override
        public void onSeen(String handle, byte[] bytes, int rssi) {
            sightings.add(new Sighting(handle, bytes));
        }

        @Override
        public void onAccepted(DittoByteStream stream) {
            accepted.add(stream);
        }

        @Override
        public void onCondition(List<Problem> problems) {
            conditions.add(problems);
        }

        @Override
        public void close() {
            radio.close();
        }
    }
}
