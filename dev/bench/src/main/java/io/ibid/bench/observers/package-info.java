/**
 * The rows {@code observers/*}, which measure how much registered observers slow down writes. Except for those
 * of {@code observers/change-*}, the databases are in memory, so that fsyncs do not hide the cost, and every run ends
 * with a check that each observer has received the newest result of its query.
 */
@NullMarked
package io.ibid.bench.observers;

import org.jspecify.annotations.NullMarked;
