/**
 * Bluetooth LE on Linux. The SDK finds {@link io.ibid.bluez.BluezDriver} as a service.
 *
 * <p>A {@code BluezRadio} holds a {@code Bus}, which holds a {@code Daemon}, which holds a {@code PoweredAdapter}. When
 * one of them is lost, the radio discards it with everything that it holds, and creates it again.
 */
@NullMarked
package io.ibid.bluez;

import org.jspecify.annotations.NullMarked;
