/**
 * The one budget on which caches, statements, observers, sync staging and writes draw, counted in bytes and derived
 * from the heap.
 *
 * <p>A process has one {@link io.ibid.core.memory.MemoryBudget}, because its databases share the heap. Each database
 * opens {@link io.ibid.core.memory.MemoryAccounts}, one {@link io.ibid.core.memory.MemoryAccount} for each
 * {@link io.ibid.core.memory.MemoryUse}. Work reserves bytes before it keeps them, and spills or is rejected when it
 * cannot. Caches request an allowance and evict down to it. The byte counts are estimates: they are meant to stop the
 * work before the work stops the process. See docs/internals/decisions/storage.md.
 */
@NullMarked
package io.ibid.core.memory;

import org.jspecify.annotations.NullMarked;
