package io.ibid;

/**
 * The address of another device.
 *
 * @param peerKey the device's peer key
 */
public record DittoAddress(String peerKey) {}
