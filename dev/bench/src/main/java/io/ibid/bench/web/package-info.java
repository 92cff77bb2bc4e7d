/**
 * The npm package in Chromium, beside RxDB and PouchDB. {@link io.ibid.bench.web.WebBenchmark} runs the scripts in
 * {@code dev/bench/web}.
 */
@NullMarked
package io.ibid.bench.web;

import org.jspecify.annotations.NullMarked;
