/**
 * {@code doctor --self-test}: tries on the user's machine what Ibid needs of an operating system and a disk.
 * {@link io.ibid.cli.selftest.SelfTest} runs the checks.
 */
@NullMarked
package io.ibid.cli.selftest;

import org.jspecify.annotations.NullMarked;
