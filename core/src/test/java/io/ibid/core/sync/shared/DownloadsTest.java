package io.ibid.core.sync.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.Clock;
import io.ibid.core.env.PeerKey;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.record.StoreId;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two sessions with one supplier, as there are while a link is half open or the supplier has dialled twice. */
class DownloadsTest {
    private static final StoreId SUPPLIER = new StoreId(1, 2);

    private final List<String> happened = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final SessionContext older = recording(SessionContext.class, "older");
    private final SessionContext newer = recording(SessionContext.class, "newer");
    private final BackfillRegistry downloads = new BackfillRegistry(
            new Scratch(
                    new MemoryStorage(),
                    (work, done) -> {},
                    SyncConfig.of("t", PeerKey.of(new byte[PeerKey.LENGTH]), false),
                    MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.SYNC_STAGING)),
            recording(Clock.class, "clock"),
            (delayMs, task) -> {
                timers.add(task);
                return () -> timers.remove(task);
            },
            new TreeMap<>(),
            () -> happened.add("supplier given up"));

    private <T> T recording(Class<T> type, String name) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> method.getName().equals("equals")
                        ? self == arguments[0]
                        : happened.add(name + " " + method.getName())));
    }

    @BeforeEach
    void meet_twice() {
        downloads.met(SUPPLIER, older);
        downloads.preview().begin(SUPPLIER, List.of());
        downloads.met(SUPPLIER, newer);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_supplier_is_gone_only_when_both_have_ended(boolean olderFirst) {
        downloads.left(SUPPLIER, olderFirst ? older : newer, List.of(scratch -> happened.add("discarded")));
        assertThat(timers).isEmpty();
        downloads.left(SUPPLIER, olderFirst ? newer : older, List.of());
        timers.getFirst().run();
        assertThat(happened).containsExactly("discarded", "supplier given up");
    }

    @Test
    void the_one_that_tells_what_is_held_ends_the_other() {
        downloads.endOthers(SUPPLIER, newer);
        assertThat(happened).containsExactly("older fail");
    }
}
