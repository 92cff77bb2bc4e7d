package io.ibid.core.storage.file;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** The wording of errors about damaged files. */
public final class Damage {
    private static final String ADVICE =
            "; restore the folder from a backup, or close the database and recover its intact data"
                    + " (with --encryption-key FILE if it has a key): ibid check --salvage --data ";

    /** As {@link #remedy}, where the folder is not known. */
    public static final String REMEDY = ADVICE + "FOLDER";

    /** Ends the sentence about damage that a salvage has undone. */
    public static final String CORRECTED = "; the flipped bit was corrected, and cost no data";

    private Damage() {}

    /** The message of an error about damage, for whoever is applying the remedy already. */
    public static String withoutRemedy(IbidException damage) {
        String message = String.valueOf(damage.getMessage());
        return message.contains(ADVICE) ? message.substring(0, message.indexOf(ADVICE)) : message;
    }

    /**
     * Ends each such error with a command that can be copied: whoever finds it in a log needs the remedy right there.
     *
     * @param path of the store, or of a file in another {@code ditto_} directory of the database's folder
     */
    public static String remedy(Object path) {
        String text = path.toString();
        int end = Math.max(text.lastIndexOf("/ditto_"), text.lastIndexOf("\\ditto_"));
        return end > 0 ? ADVICE + quoted(text.substring(0, end)) : REMEDY;
    }

    /** A path as one word of a shell's command. */
    public static String quoted(Object path) {
        String text = path.toString();
        boolean isPlain = text.chars().allMatch(c -> Character.isLetterOrDigit(c) || "/\\._-:".indexOf(c) >= 0);
        return isPlain ? text : '"' + text + '"';
    }

    /** @param fault such as "the file CURRENT is missing" */
    public static IbidException atOpening(Object store, String fault) {
        String remedy = store instanceof Folder folder ? folder.remedy() : remedy(store);
        return new IbidException(ErrorCode.STORE_CORRUPT, "cannot open the store " + store + ": " + fault + remedy);
    }
}
