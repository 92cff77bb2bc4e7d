package io.ibid.bluez;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;

/** A Bluetooth LE address, such as {@code 00:AA:01:00:00:02}, and its form in Linux's {@code sockaddr_l2}. */
record Address(String text, boolean isRandom) {
    static final int SOCKADDR_BYTES = 14;

    private static final HexFormat HEX = HexFormat.ofDelimiter(":").withUpperCase();
    private static final int PSM_OFFSET = 2;
    private static final int ADDRESS_OFFSET = 4;
    private static final int ADDRESS_BYTES = 6;
    private static final int TYPE_OFFSET = 12;
    private static final byte LE_PUBLIC = 1;
    private static final byte LE_RANDOM = 2;

    /** Returns the address of an adapter or a device. */
    static Address of(Daemon daemon, String path, String type) throws IOException {
        String text = daemon.text(path, type, "Address");
        if (text.isEmpty()) {
            throw new IOException("BlueZ has removed " + path);
        }
        return new Address(text, daemon.text(path, type, "AddressType").equals("random"));
    }

    byte[] toSockaddr(int psm) {
        return Libc.struct(SOCKADDR_BYTES)
                .putShort(0, (short) Libc.AF_BLUETOOTH)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putShort(PSM_OFFSET, (short) psm)
                .put(ADDRESS_OFFSET, reversed(HEX.parseHex(text), 0))
                .put(TYPE_OFFSET, isRandom ? LE_RANDOM : LE_PUBLIC)
                .array();
    }

    static String textOf(byte[] sockaddr) {
        return HEX.formatHex(reversed(sockaddr, ADDRESS_OFFSET));
    }

    static int psmOf(byte[] sockaddr) {
        return ByteBuffer.wrap(sockaddr).order(ByteOrder.LITTLE_ENDIAN).getChar(PSM_OFFSET);
    }

    private static byte[] reversed(byte[] bytes, int offset) {
        byte[] address = new byte[ADDRESS_BYTES];
        for (int i = 0; i < ADDRESS_BYTES; i++) {
            address[i] = bytes[offset + ADDRESS_BYTES - 1 - i];
        }
        return address;
    }
}
