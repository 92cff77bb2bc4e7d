package io.ibid.simulation;

import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.cache.CachedStorage;
import io.ibid.simulation.contract.StorageContract;
import io.ibid.simulation.machine.PowerCutStorage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

final class StorageContractTest {

    @TestFactory
    Stream<DynamicTest> the_storage_in_memory_keeps_the_contract() {
        return StorageContract.checks().stream()
                .map(check -> DynamicTest.dynamicTest(check.sentence(), () -> check.run(new Memory())));
    }

    @TestFactory
    Stream<DynamicTest> the_storage_that_can_lose_power_keeps_the_contract() {
        return StorageContract.checks().stream()
                .map(check -> DynamicTest.dynamicTest(check.sentence(), () -> check.run(new Disk())));
    }

    @TestFactory
    Stream<DynamicTest> the_cache_in_front_of_a_storage_keeps_the_contract() {
        return StorageContract.checks().stream()
                .map(check -> DynamicTest.dynamicTest(check.sentence(), () -> check.run(new Cached())));
    }

    private static final class Memory implements StorageContract.Subject {
        private MemoryStorage storage = new MemoryStorage();

        @Override
        public Storage open() {
            storage = storage.fork();
            return storage;
        }
    }

    private static final class Disk implements StorageContract.Subject {
        private @Nullable PowerCutStorage storage;

        @Override
        public Storage open() {
            storage = storage == null ? new PowerCutStorage(1) : storage.reopen();
            return storage;
        }
    }

    /** Every key is in a cached table. */
    private static final class Cached implements StorageContract.Subject {
        private static final long BYTES = 20_000;

        private final Memory memory = new Memory();

        @Override
        public Storage open() {
            byte[] tables = new byte[256];
            for (int i = 0; i < tables.length; i++) {
                tables[i] = (byte) i;
            }
            return new CachedStorage(
                    memory.open(), MemoryAccounts.ofHeap(32L * BYTES).of(MemoryUse.PAGE_CACHE), tables);
        }
    }
}
