package io.ibid.core.remote;

import io.ibid.core.value.Value;

/**
 * A statement that a server or a peer sends to a device.
 *
 * @param strict whether fields without a declared type are registers
 */
public record RemoteRequest(String statement, boolean strict, Value.Struct arguments) {}
