package io.ibid.cli.demo;

import io.ibid.cli.demo.Attendant.Position;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testbed.radio.SimulatedAir;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Four {@link Attendant}s in a row, each in radio range of only its neighbours. The first tablet serves the console.
 * Thread-safe.
 */
final class Cabin implements AutoCloseable {
    static final int LENGTH_METRES = 60;
    static final int WIDTH_METRES = 6;

    /** A position that is out of range of all stations except the last attendant's. */
    static final Position REAR_GALLEY = new Position(55, 0);

    private static final List<String> NAMES = List.of("Purser", "Business", "Premium", "Economy");

    private final Path directory;
    private final SimulatedAir.Physics physics;
    private final SimulatedAir air;
    private final List<Attendant> attendants = new CopyOnWriteArrayList<>();
    private @Nullable Server console;
    private boolean isClosed;

    /** Takes ownership of the directory, and deletes it when it is closed. */
    Cabin(Path directory, SimulatedAir.Physics physics) {
        this.directory = directory;
        this.physics = physics;
        this.air = new SimulatedAir(physics);
    }

    /** Starts the tablets and the console, and returns the console's URL. */
    synchronized String start(ServerOptions http) {
        if (isClosed) {
            throw CommandFailure.failure("the demo was stopped");
        }
        SharedKey key = SharedKey.parse(SharedKey.generatePem());
        for (int i = 0; i < NAMES.size(); i++) {
            Path folder = directory.resolve(NAMES.get(i)).resolve(DemoServer.DATABASE);
            OpenDatabase database = OpenDatabase.open(
                    DatabaseOptions.peer(folder, DemoServer.DATABASE).sharing(key));
            Position station = new Position(6 + 12 * i, i % 2 == 0 ? 1.5 : -1.5);
            attendants.add(new Attendant(NAMES.get(i), station, database, air));
        }
        attendants.forEach(Attendant::startSync);
        console = Server.start(attendants.getFirst().database(), http.extraRoutes(new CabinRoutes(this).all()));
        return DemoServer.urlOf(console);
    }

    SimulatedAir.Physics physics() {
        return physics;
    }

    /** Returns the attendants, ordered by their stations from the nose to the tail. */
    List<Attendant> attendants() {
        return attendants;
    }

    /** Stops the tablets and deletes their folders. Idempotent. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (console != null) {
            console.close();
        }
        attendants.forEach(attendant -> attendant.database().close());
        air.close();
        FileTree.discard(directory);
    }
}
