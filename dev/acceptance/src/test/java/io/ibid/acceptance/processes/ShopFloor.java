package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ibid.acceptance.processes.ShopModel.Change;
import io.ibid.acceptance.processes.ShopModel.Deletion;
import io.ibid.acceptance.processes.ShopModel.OrderId;
import io.ibid.acceptance.processes.ShopModel.Payment;
import io.ibid.acceptance.processes.ShopModel.Photo;
import io.ibid.acceptance.processes.ShopModel.Text;
import io.ibid.acceptance.processes.ShopModel.Write;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Writes orders on a chain's devices, records each write in a {@link ShopModel}, and compares the chain's data with the
 * model.
 */
final class ShopFloor {
    private final ShopChain chain;
    private final ShopModel model = new ShopModel();
    /** The writes that were reported as synced, and then found on the server. */
    private final Set<Write> confirmed = new HashSet<>();

    private int numbers;

    ShopFloor(ShopChain chain) {
        this.chain = chain;
    }

    ShopModel model() {
        return model;
    }

    Write take(ShopDevice device, String shop, int day) throws IOException {
        OrderId id = new OrderId(shop, day, ++numbers);
        return write(device, id, text(device, "taken"));
    }

    /**
     * Kills the device while it takes an order, and starts it again. An unacknowledged order counts if the device has
     * kept it.
     */
    void takeAndKill(ShopDevice device, String shop, int day, Duration delay) throws Exception {
        OrderId id = new OrderId(shop, day, ++numbers);
        Text taken = text(device, "taken");
        Child process = device.process();
        CompletableFuture<Void> killing = CompletableFuture.runAsync(
                process::close, CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS));
        boolean isAcknowledged = true;
        try {
            write(device, id, taken);
        } catch (IOException killed) {
            isAcknowledged = false;
        }
        killing.join();
        device.start();
        boolean isKept = orders(device).containsKey(id);
        if (isAcknowledged) {
            assertThat(isKept).as("%s has kept %s", device, id).isTrue();
        } else if (isKept) {
            model.add(new Write(id, taken, device, device.user(), 0));
        }
    }

    Write addLine(ShopDevice device, OrderId id) throws IOException {
        return write(device, id, text(device, "line" + ++numbers));
    }

    Write attachPhoto(ShopDevice device, OrderId id, int length) throws IOException {
        return write(device, id, new Photo("photo" + ++numbers, numbers, length));
    }

    private Text text(ShopDevice device, String field) {
        return new Text(field, "number " + numbers + " by " + device.user() + " at " + device);
    }

    Write write(ShopDevice device, OrderId id, Change change) throws IOException {
        String where = " WHERE _id = " + id;
        long commit = switch (change) {
            case Text(String field, String text)
            when field.equals("taken") ->
                device.execute("INSERT INTO orders DOCUMENTS ({'_id': %s, 'status': 'open', 'taken': '%s'})"
                        .formatted(id, text));
            case Text(String field, String text) ->
                device.execute("UPDATE orders SET " + field + " = '" + text + "'" + where);
            case Photo photo ->
                device.attach("UPDATE orders SET " + photo.field() + " = :photo" + where, photo.bytes());
            case Payment() -> device.execute("UPDATE orders SET status = 'paid'" + where);
            case Deletion() -> device.execute("DELETE FROM orders" + where);
        };
        assertThat(commit)
                .as("the commit of %s to %s at %s", change, id, device)
                .isPositive();
        Write write = new Write(id, change, device, device.user(), commit);
        model.add(write);
        return write;
    }

    Map<OrderId, JsonNode> orders(ShopDevice device) throws IOException {
        return ShopModel.byId(device.select("SELECT * FROM orders"));
    }

    private Map<OrderId, JsonNode> serverOrders() throws IOException {
        return ShopModel.byId(chain.execute("SELECT * FROM orders"));
    }

    /** Those of the writes that the device shows. */
    List<Write> shownBy(ShopDevice device, List<Write> writes) throws IOException {
        Map<OrderId, JsonNode> shown = orders(device);
        return writes.stream()
                .filter(write -> write.isIn(shown.get(write.order())))
                .toList();
    }

    /** Checks that the device shows only orders of these shops, and in them only values that a device has written. */
    void checkVisibility(ShopDevice device, List<String> shops) throws IOException {
        Map<OrderId, JsonNode> shown = orders(device);
        assertThat(shown.keySet())
                .as("the orders that %s shows to %s", device, device.user())
                .allMatch(id -> shops.contains(id.shop()));
        assertThat(model.invented(shown)).as("what nobody wrote, at %s", device).isEmpty();
    }

    /**
     * Returns the unconfirmed writes that their devices report as synced, by {@code whenSyncedToServer} or by the
     * synced commit. That number does not cover writes that another user has left on a device.
     */
    List<Write> reportedAsSynced() throws IOException {
        List<Write> reported = new ArrayList<>();
        for (ShopDevice device : chain.devices()) {
            List<Write> writes = unconfirmed(write -> write.device().equals(device));
            if (!writes.isEmpty()) {
                Set<Long> completed =
                        device.syncedOf(writes.stream().map(Write::commit).toList());
                long upTo = device.syncedUpTo();
                writes.stream()
                        .filter(write -> completed.contains(write.commit())
                                || (write.commit() <= upTo && write.user().equals(device.user())))
                        .forEach(reported::add);
            }
        }
        return reported;
    }

    /** Checks that the server now has the writes, with their photos. */
    void confirm(List<Write> reported) throws Exception {
        assertThat(lackedByServer(reported))
                .as("what was reported as synced, and is not on the server")
                .isEmpty();
        confirmed.addAll(reported);
    }

    boolean isConfirmed(Write write) {
        return confirmed.contains(write);
    }

    /** The selected writes that no device has reported as synced yet. Checks the new reports first. */
    List<Write> unreported(Predicate<Write> selected) throws Exception {
        confirm(reportedAsSynced());
        return unconfirmed(selected);
    }

    private List<Write> unconfirmed(Predicate<Write> selected) {
        return model.writes().stream()
                .filter(write -> write.commit() > 0 && !confirmed.contains(write) && selected.test(write))
                .toList();
    }

    List<Write> lackedByServer(List<Write> writes) throws Exception {
        Map<OrderId, JsonNode> shown = writes.isEmpty() ? Map.of() : serverOrders();
        List<Write> lacked = new ArrayList<>();
        for (Write write : writes) {
            JsonNode order = shown.get(write.order());
            if (!write.isIn(order)
                    || (write.change() instanceof Photo photo
                            && chain.download(order.get(photo.field()))
                                    .filter(photo::isIn)
                                    .isEmpty())) {
                lacked.add(write);
            }
        }
        return lacked;
    }

    /** Checks that the server's data equals the model. */
    void checkServer() throws Exception {
        assertThat(lackedByServer(model.writes())).as("what the server lacks").isEmpty();
        assertThat(model.invented(serverOrders()))
                .as("what nobody wrote, at the server")
                .isEmpty();
    }
}
