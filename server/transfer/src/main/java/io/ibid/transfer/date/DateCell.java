package io.ibid.transfer.date;

import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.CommandFailure;

/** The text of a value that may be a date, and its place in the file. */
record DateCell(InputFile file, long line, String column, String text) {

    WrittenDate parse() {
        WrittenDate date = WrittenDate.parse(text);
        if (date == null) {
            throw failure(
                    text.matches("\\d+([.,]\\d+)?")
                            ? "is a number, which does not show from when it counts; format the column as dates, and save the file again"
                            : "is no date such as 14.03.2026, 3/14/2026 2:30 PM or 14 Mar 2026; correct it, or leave it empty");
        }
        return date;
    }

    CommandFailure impossible(String condition) {
        return failure("is no day of the calendar" + condition + "; correct it, or leave it empty");
    }

    CommandFailure failure(String predicate) {
        return file.failure(line, sentence(predicate));
    }

    String warning(String predicate) {
        return file.at(line, sentence(predicate));
    }

    private String sentence(String predicate) {
        return Warnings.quote(text) + " in the column " + Warnings.shorten(column, 100) + " " + predicate;
    }
}
