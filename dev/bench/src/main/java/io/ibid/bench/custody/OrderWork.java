package io.ibid.bench.custody;

import io.ibid.bench.ChildProgram;
import io.ibid.bench.Resources;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The devices of one side, as a program. Each line of its input is a number of orders to take. */
public enum OrderWork {
    /** A till takes each order, marks it as paid, and waits for its server. After all orders it evicts them. */
    TILL(1) {
        @Override
        void start(List<OrderTablet> tablets) {
            tablets.getFirst().ditto.sync.registerSubscription("SELECT * FROM orders WHERE status = 'open'");
            tablets.getFirst().ditto.sync.start();
        }

        @Override
        void take(List<OrderTablet> tablets, int first, int count) {
            OrderTablet till = tablets.getFirst();
            for (int order = first; order < first + count; order++) {
                till.take(order);
                till.ditto
                        .getSync()
                        .whenSyncedToServer(till.pay(order))
                        .toCompletableFuture()
                        .join();
            }
            till.ditto.store.execute("EVICT FROM orders WHERE status = 'paid'").close();
        }
    },

    /** Three writers in a chain have lost their server. The first takes each order, and the last marks it as paid. */
    MESH(3) {
        @Override
        void start(List<OrderTablet> tablets) throws IOException {
            List<String> previous = List.of();
            for (OrderTablet tablet : tablets) {
                int port = ChildProgram.freePort();
                List<String> dialled = previous;
                tablet.ditto.updateTransportConfig(config -> {
                    config.listen()
                            .tcp()
                            .isEnabled(true)
                            .interfaceIp("127.0.0.1")
                            .port(port);
                    config.connect().setTcpServers(dialled);
                });
                tablet.subscribe();
                tablet.ditto.sync.start();
                previous = List.of("127.0.0.1:" + port);
            }
        }

        @Override
        void take(List<OrderTablet> tablets, int first, int count) throws InterruptedException {
            for (int order = first; order < first + count; order++) {
                tablets.getFirst().take(order);
                tablets.getLast().awaitOpen(order);
                tablets.getLast().pay(order);
            }
        }
    };

    /** The response after the logins, and after each line. */
    static final String READY = "ready";

    private final int devices;

    OrderWork(int devices) {
        this.devices = devices;
    }

    abstract void start(List<OrderTablet> tablets) throws IOException;

    abstract void take(List<OrderTablet> tablets, int first, int count) throws InterruptedException;

    /** Takes the work's name, a folder and the server's port. Sync starts with the first line, after the logins. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        OrderWork work = valueOf(arguments[0]);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (Resources resources = new Resources()) {
            List<OrderTablet> tablets = new ArrayList<>();
            for (int i = 0; i < work.devices; i++) {
                Path folder = Path.of(arguments[1], "tablet" + i);
                tablets.add(resources.add(
                        new OrderTablet(folder, Integer.parseInt(arguments[2]), "user" + i, /* mayWrite= */ true)));
            }
            System.out.println(READY);
            int taken = 0;
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                if (taken == 0) {
                    work.start(tablets);
                }
                int count = Integer.parseInt(line);
                work.take(tablets, taken, count);
                taken += count;
                System.out.println(READY);
            }
        }
    }
}
