/**
 * A step of the build that compiles Java classes to Wasm GC with TeaVM. See docs/internals/decisions/web.md.
 *
 * <p>This package and the stand-ins of {@code io.ibid.web.classlib} correct these faults, each of which compiled
 * without a warning:
 *
 * <ul>
 *   <li>Generated code: an interface's static field is null, negation loses -0.0, and {@code %} of floats is inexact. A
 *       record's {@code equals} treats 0.0 as -0.0, and NaN as different from itself.
 *   <li>Traps: a division by zero, a negative array size and an overflowing copy bypass every handler.
 *   <li>Floats: printing and parsing can give the neighbouring number, and {@code round} and {@code rint} are wrong.
 *   <li>Other numbers: {@code BigInteger} and {@code BigDecimal} round wrongly, a product of 2^63 changes its sign, and
 *       {@code TimeUnit} overflows.
 *   <li>Strings: upper case keeps ß. UTF-8 breaks a surrogate pair at the end of a buffer, and accepts overlong forms.
 *       Base64 accepts any character.
 *   <li>Dates: some summer times start a week early.
 *   <li>Sorted and hashed collections: clearing a range also clears the entries after it. {@code ConcurrentHashMap}
 *       stores nulls, and throws if it changes during a loop.
 *   <li>Other collections: removals disorder {@code ArrayDeque} and {@code PriorityQueue}, and throw on an empty map.
 *   <li>Streams: an iterator over a {@code BitSet} never advances, {@code iterate} runs one step ahead, and
 *       {@code joining} drops leading empty strings.
 *   <li>V8 12.4: its optimizer never finishes some loops with TeaVM's null checks, so the process cannot exit.
 * </ul>
 */
@NullMarked
package io.ibid.web.compiler;

import org.jspecify.annotations.NullMarked;
