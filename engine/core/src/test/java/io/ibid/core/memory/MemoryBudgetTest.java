package io.ibid.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
    private final MemoryBudget budget = new MemoryBudget(6_400);
    private final MemoryAccounts one = budget.openAccounts();
    private final MemoryAccounts other = budget.openAccounts();

    @Test
    void the_databases_of_a_process_draw_on_one_share() {
        assertThat(one.of(MemoryUse.STATEMENTS).tryReserve(1_000)).isTrue();
        assertThat(other.of(MemoryUse.STATEMENTS).tryReserve(601)).isFalse();
        assertThat(other.of(MemoryUse.STATEMENTS).tryReserve(600)).isTrue();

        one.of(MemoryUse.STATEMENTS).release(1_000);
        assertThat(budget.usedBytes()).isEqualTo(600);
    }

    @Test
    void a_host_may_keep_the_caches_small_without_limiting_statements() {
        MemoryAccounts accounts = new MemoryBudget(6_400, 1_600).openAccounts();
        assertThat(accounts.of(MemoryUse.PAGE_CACHE).shareBytes()).isEqualTo(100);
        assertThat(accounts.of(MemoryUse.STORE).shareBytes()).isEqualTo(400);
        assertThat(accounts.of(MemoryUse.STATEMENTS).tryReserve(1_600)).isTrue();
    }

    @Test
    void all_uses_together_leave_part_of_the_heap_free() {
        assertThat(one.of(MemoryUse.STATEMENTS).tryReserve(1_600)).isTrue();
        assertThat(one.of(MemoryUse.RESULTS).tryReserve(2_400)).isTrue();
        assertThat(one.of(MemoryUse.OBSERVERS).tryReserve(1)).isFalse();
    }

    @Test
    void closed_accounts_use_none_of_the_budget() {
        one.of(MemoryUse.WRITES).reserve(5_000);
        one.close();
        one.close();
        one.of(MemoryUse.WRITES).release(5_000);
        one.of(MemoryUse.PAGE_CACHE).set(100);

        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void a_cache_that_comes_late_gets_an_equal_part() {
        MemoryAccount first = one.of(MemoryUse.PAGE_CACHE);
        assertThat(first.allowanceBytes()).isEqualTo(200);
        first.set(200);
        other.of(MemoryUse.PAGE_CACHE).set(200);

        MemoryAccount late = budget.openAccounts().of(MemoryUse.PAGE_CACHE);
        assertThat(late.allowanceBytes()).isEqualTo(133);
        late.set(133);
        assertThat(first.allowanceBytes()).isEqualTo(133);
    }
}
