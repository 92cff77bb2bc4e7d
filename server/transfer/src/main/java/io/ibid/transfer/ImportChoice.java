package io.ibid.transfer;

import io.ibid.transfer.csv.CsvOptions;
import io.ibid.transfer.csv.DecimalMark;
import io.ibid.transfer.date.DateOption;
import io.ibid.transfer.file.TextOptions;
import io.ibid.transfer.json.JsonOptions;
import io.ibid.transfer.message.CommandFailure;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** How a file is imported: the options of {@code import}, and the query parameters of the route. */
public final class ImportChoice {
    @Option(
            names = "--collection",
            paramLabel = "C",
            description =
                    "The collection to insert into. An .ibid file needs none; there it selects one collection, or renames the only one.")
    private @Nullable String collection;

    @Option(
            names = "--id",
            paramLabel = "FIELD",
            description =
                    "The column or field whose value becomes the _id, such as sku. Default: _id, or a generated id.")
    private @Nullable String idField;

    @Option(
            names = "--on-conflict",
            paramLabel = "fail|nothing|update",
            defaultValue = "fail",
            description =
                    "What to do when a document of the same id exists: stop (the default), keep the old one, or update"
                            + " it.")
    private ImportOptions.Conflict conflict;

    @Option(
            names = "--declare",
            paramLabel = "TYPES",
            description =
                    "The types of fields, which JSON and CSV do not show, such as \"stock COUNTER, size REGISTER\". A nested field is a path with dots, and * stands for every field of an object. Repeatable.")
    private List<String> declarations = new ArrayList<>();

    @Option(
            names = "--dates",
            paramLabel = "COLUMNS",
            description =
                    "The columns or fields whose dates become ISO 8601, such as \"ordered, delivered:dmy, seen@Europe/Berlin\". Add :dmy, :mdy or :ymd if the dates do not show their order, :1930 for the first year that two digits stand for, and @ZONE to get instants, which DQL's date functions read. Repeatable.")
    private List<String> dates = new ArrayList<>();

    @Option(
            names = "--dry-run",
            description =
                    "Validate the file, show what was detected and the first documents, and write nothing. Needs no database.")
    private boolean isDryRun;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            converter = EncodingName.class,
            description = "The file's encoding, such as windows-1251 or Shift_JIS. Default: detected.")
    private @Nullable Charset encoding;

    @Option(
            names = "--replace-invalid",
            description =
                    "Import a damaged file: bytes that are invalid in its encoding become U+FFFD, and warnings name their lines.")
    private boolean replacesInvalid;

    @Option(
            names = "--types",
            description = "CSV: read numbers, booleans and JSON in cells. Without it, every cell is a text.")
    private boolean types;

    @Option(
            names = "--separator",
            paramLabel = "CHAR",
            description = "CSV: the character between cells, or the word tab. Default: detected.")
    private @Nullable String separator;

    @Option(
            names = "--header-line",
            paramLabel = "N",
            description = "CSV: the line that names the fields; lines above it are skipped. Default: detected.")
    private @Nullable Integer headerLine;

    @Option(
            names = "--decimal",
            paramLabel = "point|comma",
            description = "CSV with --types: the decimal mark. Default: detected.")
    private @Nullable DecimalMark decimal;

    @Option(
            names = "--records",
            paramLabel = "PATH",
            description =
                    "JSON: where the records are, such as data.items. A * stands for every member of an object, and a lone . for the top level. Default: detected.")
    private @Nullable String records;

    @Option(
            names = "--keep-wrappers",
            description = "JSON: leave MongoDB's wrappers, such as $oid and $date, as objects.")
    private boolean keepsWrappers;

    /**
     * Returns the options.
     *
     * @param attachments the folder of {@code --attachments}. It is no option of this class, because a request must not
     *     name the server's files
     */
    public ImportOptions options(@Nullable Path attachments) {
        return new ImportOptions(
                collection,
                idField,
                conflict,
                new TextOptions(encoding, replacesInvalid),
                csvOptions(),
                new JsonOptions(records, keepsWrappers),
                declarations.stream()
                        .flatMap(text -> Declarations.parse(text).stream())
                        .toList(),
                dates.stream().flatMap(text -> DateOption.parse(text).stream()).toList(),
                attachments);
    }

    public boolean isDryRun() {
        return isDryRun;
    }

    private CsvOptions csvOptions() {
        if (headerLine != null && headerLine < 1) {
            throw CommandFailure.usage("--header-line counts from 1");
        }
        if (decimal != null && !types) {
            throw CommandFailure.usage("--decimal needs --types");
        }
        return new CsvOptions(types, separator == null ? null : separatorCharacter(separator), headerLine, decimal);
    }

    private static Character separatorCharacter(String text) {
        if (text.equalsIgnoreCase("tab") || text.equals("\\t")) {
            return '\t';
        }
        if (text.length() != 1 || "\"\r\n".contains(text)) {
            throw CommandFailure.usage(
                    "--separator takes one character other than a quote or a line break, or the word tab");
        }
        return text.charAt(0);
    }

    /** Also accepts the registered name of Mac Roman and its usual spellings, which the JDK lacks. */
    static final class EncodingName implements ITypeConverter<Charset> {
        @Override
        public Charset convert(String name) {
            try {
                return Charset.forName(name.replaceFirst("(?i)^mac(intosh|[-_ ]?roman)?$", "x-MacRoman"));
            } catch (IllegalArgumentException unknown) {
                throw new TypeConversionException(
                        "there is no encoding " + name + "; examples are UTF-8, windows-1252, macintosh and Shift_JIS");
            }
        }
    }
}
