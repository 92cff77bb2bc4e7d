package io.ibid.peer.runtime.folder;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * The content of a {@link FormatMarker}: the format, the database id, and a checksum of these two lines. Releases up to
 * 0.3.0 neither write nor read the checksum. Without it, a flipped bit could pass for a newer format or for another
 * database.
 *
 * @param format the first line, even of a damaged marker
 * @param databaseId empty if the marker names none, or is damaged
 */
record MarkerText(String format, String databaseId, Condition condition) {
    enum Condition {
        CHECKED,
        /** Well-formed, but without a checksum. */
        UNCHECKED,
        /** Damaged or missing. */
        DAMAGED
    }

    static final String ROCKSDB = "ibid directory 1";
    static final String SORTED_FILES = "ibid directory 2, sorted-files";
    static final String ENCRYPTED = SORTED_FILES + ", encrypted";

    /** The format from the commit of a {@link FolderUpdate} to its end. */
    static final String UPDATING = "ibid directory, partly converted";

    /** The whole content while a release up to 0.3.0 deletes the database. */
    static final String DELETING = "ibid directory, partly deleted";

    private static final List<String> KNOWN = List.of(ROCKSDB, SORTED_FILES, ENCRYPTED, UPDATING);
    private static final Pattern FORMAT = Pattern.compile("ibid directory[ ,][ -~]+");
    private static final Pattern NEWER = Pattern.compile("ibid directory ([3-9]|[1-9][0-9]+)(, [a-z -]+)*");
    private static final String CHECKSUM = "crc32 ";
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    static byte[] encode(String format, String databaseId) {
        String lines = format + "\n" + databaseId + "\n";
        CRC32 crc = new CRC32();
        crc.update(lines.getBytes(ISO_8859_1));
        return (lines + CHECKSUM + Long.toHexString(crc.getValue()) + "\n").getBytes(ISO_8859_1);
    }

    static MarkerText parse(byte[] content) {
        String text = new String(content, ISO_8859_1);
        String[] lines = text.split("\n", -1);
        String format = lines[0];
        String id = lines.length > 2 && ID.matcher(lines[1]).matches() ? lines[1] : "";
        if (text.equals(new String(encode(format, id), ISO_8859_1))) {
            return new MarkerText(format, id, Condition.CHECKED);
        }
        boolean hasNoChecksum = text.equals(format + "\n" + id + "\n") && !id.isEmpty();
        boolean failsChecksum = lines.length > 2 && lines[2].startsWith(CHECKSUM);
        return isWellFormed(format, hasNoChecksum)
                        && (!failsChecksum || NEWER.matcher(format).matches())
                ? new MarkerText(format, id, Condition.UNCHECKED)
                : new MarkerText(format, "", Condition.DAMAGED);
    }

    private static boolean isWellFormed(String format, boolean hasNoChecksum) {
        if (format.equals(DELETING)) {
            return true;
        }
        if (!FORMAT.matcher(format).matches()) {
            return false;
        }
        if (KNOWN.stream().noneMatch(known -> known.startsWith(format) || differInOneCharacter(known, format))) {
            return true; // a format that this version does not know, and whose other lines it cannot check
        }
        // Another number may be a newer format, and only a checksum could distinguish that from damage.
        return hasNoChecksum
                && KNOWN.stream().anyMatch(known -> withoutNumber(known).equals(withoutNumber(format)));
    }

    private static String withoutNumber(String format) {
        return format.replaceFirst("[0-9]", "");
    }

    private static boolean differInOneCharacter(String one, String other) {
        int differences = 0;
        for (int i = 0; i < Math.min(one.length(), other.length()); i++) {
            differences += one.charAt(i) == other.charAt(i) ? 0 : 1;
        }
        // A damaged line break joins the next line to the format.
        boolean isJoined = differences == 0 && other.length() > one.length() && isBrokenLineBreak(other, one.length());
        return isJoined || (one.length() == other.length() && differences == 1);
    }

    private static boolean isBrokenLineBreak(String text, int index) {
        return Integer.bitCount(text.charAt(index) ^ '\n') == 1;
    }

    boolean isDamaged() {
        return condition == Condition.DAMAGED;
    }

    boolean hasFormat(String wanted) {
        return !isDamaged() && format.equals(wanted);
    }
}
