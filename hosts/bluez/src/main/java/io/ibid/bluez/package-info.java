/**
 * Bluetooth LE on Linux. The SDK finds {@link io.ibid.bluez.BluezDriver} as a service.
 *
 * <p>A {@code BluezRadio} holds a {@code Bus}, on it a {@code Daemon}, and in that a {@code PoweredAdapter}. When one
 * of them is lost, the radio discards it with all that it holds, and makes it anew.
 */
@NullMarked
package io.ibid.bluez;

import org.jspecify.annotations.NullMarked;
