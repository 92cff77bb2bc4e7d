package io.ibid.peer.radio.gatt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;

/** Ibid's GATT service. Nothing in it needs pairing, or identifies a device. */
public final class GattProfile {
    /** Names the service, and the service data of an advertisement. */
    public static final UUID SERVICE = UUID.fromString("d0b16130-0d64-4824-8621-bbb52a7aa7c2");

    /**
     * The dialler reads a version and the PSM of the listener's L2CAP channel here. Later versions may append fields.
     */
    public static final UUID INFO = UUID.fromString("d0b16131-0d64-4824-8621-bbb52a7aa7c2");

    /**
     * The dialler writes the pieces of a {@link GattStream} here without response, and the listener notifies its own.
     */
    public static final UUID STREAM = UUID.fromString("d0b16132-0d64-4824-8621-bbb52a7aa7c2");

    /** The PSM of a listener that has no L2CAP channel. */
    public static final int NO_PSM = 0;

    private static final byte VERSION = 1;
    private static final int INFO_BYTES = 3;

    private GattProfile() {}

    public static byte[] info(int psm) {
        return info(psm, new byte[0]);
    }

    /**
     * Encodes the characteristic {@link #INFO}. A device has one service for each database of each app, so it includes
     * the current advertisement, by which a dialler finds the service that it has heard.
     */
    public static byte[] info(int psm, byte[] advertisement) {
        return ByteBuffer.allocate(INFO_BYTES + advertisement.length)
                .put(VERSION)
                .putShort((short) psm)
                .put(advertisement)
                .array();
    }

    public static boolean isOf(byte[] info, byte[] advertisement) {
        int end = INFO_BYTES + advertisement.length;
        return info.length >= end && Arrays.equals(Arrays.copyOfRange(info, INFO_BYTES, end), advertisement);
    }

    public static int psm(byte[] info) throws IOException {
        if (info.length < INFO_BYTES || info[0] == 0) {
            throw new IOException("the remote device's GATT characteristic \"info\" is malformed");
        }
        return ByteBuffer.wrap(info).getShort(1) & 0xffff;
    }
}
