package io.ibid.core.storage.file;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** The wording of errors about damaged files. */
public final class Damage {
    private static final String ADVICE =
            "; restore the folder from a backup, or close the database and recover its intact data"
                    + " (with --encryption-key FILE if it has a key): ibid check --salvage --data ";

    /** As {@link #remedy}, for an unknown folder. */
    public static final String REMEDY = ADVICE + "FOLDER";

    /** Ends the sentence about damage that a salvage has undone. */
    public static final String CORRECTED = "; the flipped bit was corrected, and cost no data";

    private Damage() {}

    /** Returns the message of an error about damage without its remedy, for a caller that is already applying it. */
    public static String withoutRemedy(IbidException damage) {
        String message = String.valueOf(damage.getMessage());
        return message.contains(ADVICE) ? message.substring(0, message.indexOf(ADVICE)) : message;
    }

    /**
     * Returns the end of each such error: a command that can be copied, so that a reader of the log has the remedy at
     * hand.
     *
     * @param path the path of the store, or of a file in another {@code ditto_} directory of the database's folder
     */
    public static String remedy(Object path) {
        String text = path.toString();
        int end = Math.max(text.lastIndexOf("/ditto_"), text.lastIndexOf("\\ditto_"));
        return end > 0 ? ADVICE + quoted(text.substring(0, end)) : REMEDY;
    }

    /** Quotes a path as one word of a shell command. */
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
