package io.ibid.web.classlib;

/** Formats 128 bits. It has no {@code randomUUID}, which TeaVM would draw from {@code Math.random}. */
public record WasmUUID(long high, long low) {
    @Override
    public String toString() {
        String digits = digits(high) + digits(low);
        return String.join(
                "-",
                digits.substring(0, 8),
                digits.substring(8, 12),
                digits.substring(12, 16),
                digits.substring(16, 20),
                digits.substring(20));
    }

    private static String digits(long half) {
        String digits = Long.toHexString(half);
        return "0".repeat(16 - digits.length()) + digits;
    }
}
