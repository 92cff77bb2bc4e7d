import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoLinkProfile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A logbook that two machines share over a serial line, or over any other pair of files that carry bytes. */
public final class Serial {
    private static final String USAGE = "Usage: FOLDER KEY_FILE DEVICE [OUTPUT_DEVICE]";

    public static void main(String[] args) throws Exception {
        if (args.length < 3 || args.length > 4) {
            System.err.println(USAGE);
            System.exit(2);
        }
        Path input = Path.of(args[2]);
        Path output = Path.of(args[args.length - 1]);
        try (Ditto ditto = DittoFactory.create(new DittoConfig.Builder("logbook")
                .persistenceDirectory(args[0])
                .smallPeersOnlyConnect(Files.readString(Path.of(args[1])))
                .build())) {
            ditto.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false)); // the line, and no network
            ditto.sync.addTransport("serial", DittoLinkProfile.BLUETOOTH_LE, () -> open(input, output));
            run(ditto);
        }
    }

    /** A blocked read holds its channel, so each direction gets one of its own. */
    private static DittoByteStream open(Path input, Path output) throws IOException {
        FileChannel in = openDevice(input);
        try {
            return new DittoByteStream(Channels.newInputStream(in), Channels.newOutputStream(openDevice(output)));
        } catch (IOException failed) {
            in.close();
            throw failed;
        }
    }

    /** Opened for reading and writing, a named pipe behaves like a serial line: it neither waits for the other end nor ends with it. */
    private static FileChannel openDevice(Path device) throws IOException {
        return FileChannel.open(device, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private static void run(Ditto ditto) throws IOException {
        Set<Object> printed = new HashSet<>();
        ditto.sync.registerSubscription("SELECT * FROM entries");
        ditto.sync.start();
        ditto.store.registerObserver("SELECT * FROM entries ORDER BY at", (DittoQueryResult result) -> {
            for (var item : result.getItems()) {
                Map<String, Object> entry = item.getValue();
                if (printed.add(entry.get("_id"))) {
                    System.out.println("* " + entry.get("text"));
                }
            }
        });
        System.out.println("Write a line and press Enter; the end of the input ends the program.");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            Map<String, Object> entry = Map.of("text", line, "at", System.currentTimeMillis());
            ditto.store
                    .execute("INSERT INTO entries DOCUMENTS (:entry)", Map.of("entry", entry))
                    .close();
        }
    }
}
