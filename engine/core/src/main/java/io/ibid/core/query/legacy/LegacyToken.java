package io.ibid.core.query.legacy;

import io.ibid.core.value.Value;

/**
 * One token of the legacy language.
 *
 * @param at its start offset in the string, in chars
 * @param end its exclusive end offset
 * @param text a name, an operator, or the token as written
 * @param value the value of a number or a string, and otherwise MISSING
 */
record LegacyToken(Kind kind, int at, int end, String text, Value value) {

    enum Kind {
        NAME,
        STRING,
        NUMBER,
        /** An operator, a bracket, a comma or a dot. */
        SIGN,
        END
    }

    boolean is(String sign) {
        return kind == Kind.SIGN && text.equals(sign);
    }

    /** Returns the token as an error message shows it. */
    String shown() {
        return kind == Kind.END ? "the end" : "`" + text + "`";
    }
}
