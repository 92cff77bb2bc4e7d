package io.ibid.core.storage.sorted;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.storage.file.StoreCipher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockCacheTest {
    /** Stands for every block, so that a large cache needs no large heap. */
    private final byte[] block = new byte[1 << 20];

    private static BlockCache cacheOn(MemoryAccount memory) {
        return new BlockCache(
                new StoreOptions(StoreCipher.NONE, (delayMs, step) -> {}, 1 << 20, memory, warning -> {}));
    }

    @ParameterizedTest
    @ValueSource(longs = {256L << 20, 16L << 30})
    void a_full_cache_evicts_unused_blocks_at_any_heap_size(long heapBytes) {
        MemoryAccount memory = new MemoryBudget(heapBytes).newStoreAccount();
        BlockCache cache = cacheOn(memory);
        BlockCache.Entry[] slots = new BlockCache.Entry[3_000];

        for (int slot = 0; slot < slots.length; slot++) {
            cache.add(slots, slot, block, true);
            assertThat(BlockCache.get(slots, 0)).isNotNull();
        }

        assertThat(memory.usedBytes()).isBetween(heapBytes / 16 - block.length, heapBytes / 16);
        assertThat(BlockCache.get(slots, 1)).isNull();
    }

    @Test
    void closing_a_table_drops_only_its_blocks() {
        MemoryAccount memory = new MemoryBudget(1L << 30).newStoreAccount();
        BlockCache cache = cacheOn(memory);
        BlockCache.Entry[] closed = new BlockCache.Entry[4];
        BlockCache.Entry[] open = new BlockCache.Entry[4];
        for (int slot = 0; slot < open.length; slot++) {
            cache.add(closed, slot, block, slot > 1);
            cache.add(open, slot, block, slot > 1);
        }

        cache.evictAll(closed);
        assertThat(closed).containsOnlyNulls();
        assertThat(open).doesNotContainNull();

        cache.clear();
        assertThat(open).containsOnlyNulls();
        assertThat(memory.usedBytes()).isZero();
    }
}
