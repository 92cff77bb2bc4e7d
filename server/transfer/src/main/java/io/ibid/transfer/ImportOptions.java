package io.ibid.transfer;

import io.ibid.transfer.csv.CsvOptions;
import io.ibid.transfer.date.DateOption;
import io.ibid.transfer.file.TextOptions;
import io.ibid.transfer.json.JsonOptions;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user's options for an import.
 *
 * @param collection the target collection; only an archive needs none
 * @param idField the column or field whose value becomes the {@code _id}; null to use {@code _id} itself, or to
 *     generate ids
 * @param attachments the folder with the contents of the attachments, or null
 */
public record ImportOptions(
        @Nullable String collection,
        @Nullable String idField,
        Conflict conflict,
        TextOptions text,
        CsvOptions csv,
        JsonOptions json,
        List<Declarations.Declaration> declarations,
        List<DateOption> dates,
        @Nullable Path attachments) {

    /** Creates options without field types, dates and attachments. */
    public ImportOptions(
            @Nullable String collection,
            @Nullable String idField,
            Conflict conflict,
            @Nullable Charset encoding,
            CsvOptions csv,
            JsonOptions json) {
        this(
                collection,
                idField,
                conflict,
                new TextOptions(encoding, /* replacesInvalid= */ false),
                csv,
                json,
                List.of(),
                List.of(),
                null);
    }

    /** What happens to a document whose id already exists. The command line accepts the names in lower case. */
    public enum Conflict {
        FAIL(""),
        NOTHING(" ON ID CONFLICT DO NOTHING"),
        UPDATE(" ON ID CONFLICT DO UPDATE");

        private final String clause;

        Conflict(String clause) {
            this.clause = clause;
        }

        String clause() {
            return clause;
        }
    }

    /** Returns options that detect everything about the file, and fail at an id that already exists. */
    public static ImportOptions into(@Nullable String collection) {
        return new ImportOptions(collection, null, Conflict.FAIL, null, CsvOptions.DETECT, JsonOptions.DETECT);
    }
}
