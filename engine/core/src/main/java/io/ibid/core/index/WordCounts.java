package io.ibid.core.index;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/**
 * The value of a full-text entry, which holds what RANK needs (docs/internals/search.md). One instance encodes the
 * entries of a document, or decodes those of a scan. Confined to one thread.
 *
 * <p>Each field with the word has a varint of {@code (words * keys + key) * 2}. Unless the word occurs once, in a
 * string of a document that is no husk, the lowest bit is set, and a varint with those details follows.
 */
public final class WordCounts {

    /** Stands for the occurrences of a word that is not written in a field, but is another form of its words. */
    public static final int OTHER_FORM = -1;

    private static final int HUSK = 1;
    private static final int NESTED = 2;
    private static final int OCCURRENCES_SHIFT = 2;
    private static final int USUAL = 1 << OCCURRENCES_SHIFT;

    private final int[] words;
    private final int[] details;
    private final ByteWriter out = new ByteWriter(8);

    public WordCounts(int keys) {
        words = new int[keys];
        details = new int[keys];
    }

    public void setField(int key, int wordsInField, boolean isNested) {
        words[key] = wordsInField;
        details[key] = isNested ? NESTED : 0;
    }

    /** Returns the value for a word with these occurrences in the fields that were {@linkplain #setField set}. */
    public byte[] encode(int[] occurrences, boolean isHusk) {
        out.clear();
        for (int key = 0; key < words.length; key++) {
            if (occurrences[key] != 0) {
                int detail = Math.max(0, occurrences[key]) << OCCURRENCES_SHIFT | details[key] | (isHusk ? HUSK : 0);
                out.varint(((long) words[key] * words.length + key) * 2 + (detail == USUAL ? 0 : 1));
                if (detail != USUAL) {
                    out.varint(detail);
                }
            }
        }
        return out.toByteArray();
    }

    /**
     * Decodes a value for the getters, and returns whether the document is a husk.
     *
     * @throws io.ibid.core.value.MalformedException if the value is damaged
     */
    public boolean decode(byte[] value, int length) {
        for (int key = 0; key < words.length; key++) {
            words[key] = 0;
            details[key] = 0;
        }
        ByteReader in = new ByteReader(value, 0, length);
        int detail;
        do {
            int field = in.varint(Integer.MAX_VALUE);
            int key = (field >> 1) % words.length;
            detail = (field & 1) == 0 ? USUAL : in.varint(Integer.MAX_VALUE);
            words[key] = (field >> 1) / words.length;
            details[key] = detail;
        } while (in.position() < length);
        return (detail & HUSK) != 0;
    }

    public int occurrences(int key) {
        return details[key] >> OCCURRENCES_SHIFT;
    }

    public int words(int key) {
        return words[key];
    }

    public boolean isNested(int key) {
        return (details[key] & NESTED) != 0;
    }
}
