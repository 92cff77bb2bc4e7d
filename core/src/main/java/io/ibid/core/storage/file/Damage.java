package io.ibid.core.storage.file;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** The wording of errors about damaged files. */
public final class Damage {
    /** Ends each such error: whoever finds it in a log needs the remedy right there. */
    public static final String REMEDY =
            "; run ibid check --salvage on the closed folder to recover the intact data, or restore it from a backup";

    /** Ends the sentence about damage that a salvage has undone. */
    public static final String CORRECTED = "; the flipped bit was corrected, and cost no data";

    private Damage() {}

    /** The message of an error about damage, for whoever is applying the remedy already. */
    public static String withoutRemedy(IbidException damage) {
        return String.valueOf(damage.getMessage()).replace(REMEDY, "");
    }

    /** A path as one word of a shell's command. */
    public static String quoted(Object path) {
        String text = path.toString();
        boolean isPlain = text.chars().allMatch(c -> Character.isLetterOrDigit(c) || "/\\._-:".indexOf(c) >= 0);
        return isPlain ? text : '"' + text + '"';
    }

    /** @param fault such as "the file CURRENT is missing" */
    public static IbidException atOpening(Object store, String fault) {
        String remedy = store instanceof Folder folder ? folder.remedy() : REMEDY;
        return new IbidException(ErrorCode.STORE_CORRUPT, "cannot open the store " + store + ": " + fault + remedy);
    }
}
