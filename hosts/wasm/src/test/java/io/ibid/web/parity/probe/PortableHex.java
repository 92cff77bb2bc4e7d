package io.ibid.web.parity.probe;

import io.ibid.core.platform.Hex;

/** Replaces {@code HexFormat}, which only tests and the simulator use. */
public final class PortableHex {
    public static PortableHex of() {
        return new PortableHex();
    }

    public String formatHex(byte[] bytes) {
        return Hex.format(bytes);
    }

    public byte[] parseHex(CharSequence digits) {
        return Hex.parse(digits.toString());
    }
}
