package io.ibid.runtime.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.memory.MemoryAccounts;
import org.junit.jupiter.api.Test;

class StatementMemoryTest {
    private static final long MIB = 1 << 20;

    private final MemoryAccounts accounts = MemoryAccounts.ofHeap(64 * MIB);

    @Test
    void a_small_statement_runs_while_a_large_one_holds_the_whole_share() {
        StatementMemory memory = new StatementMemory(accounts, () -> 0, "-Xmx");
        memory.reserve(16 * MIB, 0);

        memory.reserve(64 << 10, 0);
        assertThat(memory.usedBytes()).isGreaterThan(16 * MIB);
        assertThatThrownBy(() -> memory.reserve(MIB, 0))
                .isInstanceOf(MemoryContention.class)
                .hasMessageContaining("try again");
        assertThatThrownBy(() -> memory.reserve(MIB, 16 * MIB))
                .hasMessageContaining("16 MiB")
                .hasMessageNotContaining("try again");
    }

    @Test
    void the_setting_can_raise_both_limits_but_lowers_only_that_of_working_memory() {
        StatementMemory raised = new StatementMemory(accounts, () -> 40 * MIB, "-Xmx");
        raised.reserve(40 * MIB, 0);
        raised.reserveResult(40 * MIB, 0);
        assertThatThrownBy(() -> raised.reserveResult(1, 40 * MIB)).hasMessageContaining("40 MiB");

        StatementMemory lowered = new StatementMemory(MemoryAccounts.ofHeap(64 * MIB), () -> MIB, "-Xmx");
        assertThatThrownBy(() -> lowered.reserve(2 * MIB, 0)).hasMessageContaining("1 MiB");
        lowered.reserveResult(24 * MIB, 0);
        assertThatThrownBy(() -> lowered.reserveResult(1, 24 * MIB)).hasMessageContaining("24 MiB");
    }
}
