package io.ibid.core.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.database.requests.StatementUsage;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.plan.StatementOptions;
import org.junit.jupiter.api.Test;

class StatementCacheTest {
    private final MemoryAccount memory = MemoryAccounts.ofHeap(4 << 20).of(MemoryUse.STATEMENT_CACHE);
    private final StatementCache cache = new StatementCache(() -> 4_096, memory);

    @Test
    void it_is_bounded_by_bytes_long_before_its_count() {
        for (int i = 0; i < 200; i++) {
            String text = "SELECT * FROM c WHERE n = " + i;
            assertThat(prepare(text)).isSameAs(prepare(text));
            assertThat(memory.usedBytes()).isBetween(1L, memory.allowanceBytes());
        }
        assertThat(cache.systemCollection().rows()).hasSizeLessThan(30);
    }

    @Test
    void a_statement_that_is_larger_than_the_cache_does_not_empty_it() {
        StatementUsage small = prepare("SELECT * FROM c");
        String large = "SELECT * FROM c WHERE n IN (" + "1, ".repeat(2_000) + "1)";

        assertThat(prepare(large)).isNotSameAs(prepare(large));
        assertThat(prepare("SELECT * FROM c")).isSameAs(small);
    }

    private StatementUsage prepare(String text) {
        return cache.lookUp(text, StatementOptions.FLEXIBLE);
    }
}
