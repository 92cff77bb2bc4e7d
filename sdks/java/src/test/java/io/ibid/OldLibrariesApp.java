package io.ibid;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** The app that {@link OldLibrariesTest} runs. It prints the outcome of each step. */
final class OldLibrariesApp {
    record Name(String first, Optional<String> last) {}

    record Order(int count, double price, OptionalLong table, Optional<Name> guest, List<Name> staff, Instant at) {}

    private OldLibrariesApp() {}

    public static void main(String[] arguments) {
        DittoLogger.setMinimumLogLevel(DittoLogLevel.WARNING);
        DittoConfig config = new DittoConfig.Builder("old")
                .persistenceDirectory(arguments[0])
                .build();
        Name name = new Name("Ada", Optional.of("Lovelace"));
        Order order = new Order(2, 1.5, OptionalLong.of(7), Optional.empty(), List.of(name), Instant.EPOCH);
        try (Ditto ditto = DittoFactory.create(config)) {
            DittoLog.w("app", "logged");
            print("map", () -> stored(ditto, "maps", Map.of("n", 1)).getValue().get("n"));
            print("texts", () -> stored(ditto, "names", name).as(Name.class).equals(name));
            print(
                    "numbers",
                    () -> stored(ditto, "orders", order).as(Order.class).equals(order));
        } catch (IllegalStateException e) {
            System.out.println("open: " + e.getMessage());
        }
    }

    private static DittoQueryResultItem stored(Ditto ditto, String collection, Object document) {
        ditto.store.execute("INSERT INTO " + collection + " DOCUMENTS (:document)", Map.of("document", document));
        return ditto.store.execute("SELECT * FROM " + collection).getItems().getFirst();
    }

    private static void print(String step, Supplier<Object> outcome) {
        try {
            System.out.println(step + ": " + outcome.get());
        } catch (IllegalStateException e) {
            System.out.println(step + ": " + e.getMessage());
        }
    }
}
