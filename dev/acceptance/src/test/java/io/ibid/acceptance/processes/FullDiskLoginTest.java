package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.acceptance.Launched;
import io.ibid.acceptance.processes.ShopStaff.Rights;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change of user on a real file system that is full, through the public SDK. */
@Tag("long")
class FullDiskLoginTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_new_login_takes_effect_only_when_space_is_freed(boolean isKilled) throws Exception {
        try (SmallDisk disk = new SmallDisk(folder.resolve("till"), 16);
                ShopChain chain = new ShopChain(folder);
                ShopDevice till = new ShopDevice(
                        "till",
                        "ann",
                        folder,
                        chain.server().url().getAuthority(),
                        chain.serverData().resolve("ca.pem"),
                        Launched.CLASS_PATH)) {
            chain.staff().grant("ann", Rights.of(Duration.ofHours(1), "north"));
            chain.staff().grant("ben", Rights.of(Duration.ofHours(1), "north"));
            till.startWith(disk.launcher());
            chain.await("Ann is logged in", till::isLoggedIn);
            till.select("ALTER SYSTEM SET forbidden_writes = 'WARN'");
            order(till, 0);
            disk.fill(0);
            assertThatThrownBy(() -> orderUntilRejected(till)).hasMessageContaining("the disk is full");

            assertThat(till.tryToLogIn("ann")).as("a renewal").isEmpty();
            assertThat(till.tryToLogIn("ben")).contains("The login has not taken effect", "the disk is full");
            assertThat(till.isLoggedIn()).isFalse();

            if (isKilled) {
                till.process().kill();
                disk.free();
                till.startWith(disk.launcher());
            } else {
                disk.free();
            }
            chain.await("Ben is logged in", till::isLoggedIn);
            assertThat(till.select("SELECT _id FROM orders")).isEmpty();
            assertThat(till.select("SELECT _id FROM system:undelivered WHERE user_id = 'ann'"))
                    .isNotEmpty();
        }
    }

    private static void orderUntilRejected(ShopDevice till) throws IOException {
        for (int number = 1; ; number++) {
            order(till, number);
        }
    }

    /** Neither user may write this shop, so the order stays undelivered. */
    private static void order(ShopDevice till, int number) throws IOException {
        Map<String, Object> order = Map.of("_id", Map.of("shop", "south", "n", number), "text", "x".repeat(20_000));
        till.execute("INSERT INTO orders DOCUMENTS (:order)", Map.of("order", order));
    }
}
