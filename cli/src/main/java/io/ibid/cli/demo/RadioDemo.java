package io.ibid.cli.demo;

import io.ibid.server.ServerOptions;
import io.ibid.testbed.radio.SimulatedAir;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code ./ibid demo --radio}: orders spread through the {@link Cabin}, and one attendant leaves the range and catches
 * up.
 */
final class RadioDemo {
    private static final long STEP_TIMEOUT_MS = 120_000;
    private static final long POLL_MS = 50;

    private final List<Attendant> crew;
    private final PrintWriter out;

    private RadioDemo(List<Attendant> crew, PrintWriter out) {
        this.crew = crew;
        this.out = out;
    }

    /**
     * Runs the demo in a directory, which is deleted afterwards.
     *
     * @param stay called at the end while all tablets still run; null to end immediately
     */
    static void run(Path directory, ServerOptions http, PrintWriter out, @Nullable Runnable stay)
            throws InterruptedException {
        SimulatedAir.Physics physics = SimulatedAir.Physics.BLUETOOTH_LE;
        out.println("Four flight attendants share one list of orders, with no Wi-Fi and no server.");
        out.printf(
                "The peers are real. Their Bluetooth is simulated: a range of %.0f m, and %d kB/s for each tablet.%n%n",
                physics.rangeMetres(), physics.bytesPerSecond() / 1000);
        out.flush();
        try (Cabin cabin = new Cabin(directory, physics)) {
            Runtime.getRuntime().addShutdownHook(new Thread(cabin::close));
            String apiKey = DemoServer.newApiKey();
            String url = cabin.start(http.operatorKey(apiKey).developmentToken(apiKey));
            RadioDemo demo = new RadioDemo(cabin.attendants(), out);
            demo.relay();
            demo.leaveAndReturn();
            if (stay != null) {
                out.printf("%nready http=%s database=%s%n", url, DemoServer.DATABASE);
                out.println("Open the console, and drag an attendant out of range and back (Ctrl-C ends the demo):");
                demo.print("  " + url + "/#key=" + apiKey);
                stay.run();
            }
        }
    }

    private void relay() throws InterruptedException {
        await(
                "the tablets have not found each other",
                () -> crew.stream().allMatch(each -> each.graph().others().size() == crew.size() - 1));
        print("Each tablet reaches only the next: "
                + crew.stream().map(Attendant::name).collect(Collectors.joining(" ── ")));
        crew.get(1).takeOrder("9A", "Coffee");
        crew.get(2).takeOrder("19D", "Tomato juice");
        print("Two orders are on all tablets after " + Count.duration(awaitAgreement(crew, 2)) + ".");
    }

    private void leaveAndReturn() throws InterruptedException {
        Attendant walker = crew.getLast();
        walker.moveTo(Cabin.REAR_GALLEY);
        print(walker.name() + " walks to the rear galley, out of range. Both sides take an order.");
        crew.getFirst().takeOrder("1C", "Green tea");
        walker.takeOrder("38F", "Pasta");
        awaitAgreement(crew.subList(0, crew.size() - 1), 3);
        awaitAgreement(List.of(walker), 3);
        walker.moveTo(walker.station());
        long agreedMs = awaitAgreement(crew, 4);
        print("All agree on 4 orders, " + Count.duration(agreedMs) + " after " + walker.name()
                + " came back. The radios have sent "
                + Count.bytes(crew.stream().mapToLong(Attendant::sentBytes).sum()) + " in all.");
    }

    private static long awaitAgreement(List<Attendant> group, int orders) throws InterruptedException {
        return await(
                "the tablets do not agree on " + orders + " orders",
                () -> group.getFirst().orders().size() == orders
                        && group.stream().map(Attendant::orders).distinct().count() == 1);
    }

    /** Waits until a condition holds, and returns the milliseconds that this took. */
    private static long await(String failure, BooleanSupplier condition) throws InterruptedException {
        long startedNs = System.nanoTime();
        while (true) {
            boolean holds = condition.getAsBoolean();
            long waitedMs = (System.nanoTime() - startedNs) / 1_000_000;
            if (holds) {
                return waitedMs;
            }
            if (waitedMs > STEP_TIMEOUT_MS) {
                throw CommandFailure.failure(failure + " after " + Count.duration(waitedMs));
            }
            Thread.sleep(POLL_MS);
        }
    }

    private void print(String line) {
        out.println(line);
        out.flush();
    }
}
