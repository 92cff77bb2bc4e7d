package io.ibid.acceptance.radio;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.DittoAttachment;
import io.ibid.DittoConfig;
import io.ibid.DittoQueryResultItem;
import io.ibid.acceptance.radio.Cabin.Tablet;
import io.ibid.testbed.radio.SimulatedAir;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process with four tablets that walk, switch their adapters and take orders with photos is killed again and again.
 */
@Tag("long")
final class RadioKillTest {
    private static final String ACKNOWLEDGED = "acknowledged ";

    @Test
    void every_acknowledged_order_and_photo_reaches_the_whole_chain(@TempDir Path folder) throws Exception {
        List<String> acknowledged = new ArrayList<>();
        Files.writeString(folder.resolve("key"), Cabin.KEY);
        for (int flight = 0; flight < 3; flight++) {
            Path log = folder.resolve("flight" + flight);
            Process process = Command.java(Flight.class, "-XX:TieredStopAtLevel=1")
                    .arguments(folder, flight)
                    .outputTo(log)
                    .start();
            Wait.until(() -> acknowledged(log).size() >= 30);
            process.destroyForcibly().waitFor();
            acknowledged.addAll(acknowledged(log));
            assertThat(log).content().doesNotContain("ERROR", "Exception");
        }
        try (Cabin cabin = new Cabin(folder, SimulatedAir.Physics.BLUETOOTH_LE)) {
            for (Tablet tablet : chain(cabin, folder)) {
                for (String id : acknowledged) {
                    String order = Cabin.ORDERS + " WHERE _id = '" + id + "'";
                    tablet.await(order, 1);
                    assertThat(fetchPhoto(tablet, order)).isEqualTo(photo(id));
                }
            }
        }
    }

    private static List<String> acknowledged(Path log) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.startsWith(ACKNOWLEDGED))
                .map(line -> line.substring(ACKNOWLEDGED.length()))
                .toList();
    }

    private static byte[] fetchPhoto(Tablet tablet, String query) throws Exception {
        DittoQueryResultItem order =
                tablet.ditto().store.execute(query).getItems().getFirst();
        return tablet.ditto()
                .getStore()
                .fetchAttachment(order.getValue().get("photo").asAttachmentToken())
                .toCompletableFuture()
                .get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)
                .asCompleted()
                .getAttachment()
                .getData();
    }

    private static List<Tablet> chain(Cabin cabin, Path folder) throws IOException {
        String key = Files.readString(folder.resolve("key"));
        return IntStream.range(0, 4)
                .mapToObj(row -> cabin.tablet(
                                "row" + row,
                                10.0 * row,
                                new DittoConfig.Builder(Cabin.DATABASE).smallPeersOnlyConnect(key))
                        .start())
                .toList();
    }

    private static byte[] photo(String id) {
        byte[] photo = new byte[1_000];
        new Random(id.hashCode()).nextBytes(photo);
        return photo;
    }

    static final class Flight {
        public static void main(String[] arguments) throws Exception {
            Path folder = Path.of(arguments[0]);
            Random random = new Random(Integer.parseInt(arguments[1]));
            List<Tablet> tablets = chain(new Cabin(folder, SimulatedAir.Physics.BLUETOOTH_LE), folder);
            tablets.get(1).awaitLinks("bluetooth", 2);
            for (int count = 0; ; count++) {
                Tablet tablet = tablets.get(random.nextInt(tablets.size()));
                String id = arguments[1] + "-" + count;
                try (DittoAttachment photo = tablet.ditto().store.newAttachment(new ByteArrayInputStream(photo(id)))) {
                    tablet.ditto()
                            .store
                            .execute(
                                    "INSERT INTO COLLECTION orders (photo ATTACHMENT) DOCUMENTS ({'_id': :id, 'photo': :photo})",
                                    Map.of("id", id, "photo", photo));
                }
                System.out.println(ACKNOWLEDGED + id);
                tablet.adapter().moveTo(random.nextInt(25), 0);
                tablet.adapter().setPowered(random.nextInt(8) > 0);
                Thread.sleep(random.nextInt(600));
            }
        }
    }
}
