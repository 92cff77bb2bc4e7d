package io.ibid.cli.demo;

import io.ibid.core.value.Value;

/** The field {@code lunch} of one document, which a person edits in the console, on two peers at once. */
final class Note {
    static final String COLLECTION = "notes";

    private Note() {}

    /** Creates the note at one member, or changes its text there. */
    static void write(Member member, String text) {
        member.execute(
                "INSERT INTO notes DOCUMENTS ({'_id': 'today', 'lunch': :text}) ON ID CONFLICT DO UPDATE",
                Value.Struct.builder().put("text", Value.of(text)).build());
    }

    /**
     * Returns the member's {@code text} and its concurrent {@code siblings}, or null if the member does not have the
     * note.
     */
    static Value read(Member member) {
        Value.Struct note = member.row(
                "SELECT lunch AS text, siblings(lunch) AS siblings FROM notes WHERE _id = 'today'", Value.Struct.EMPTY);
        return note == null ? Value.NULL : note;
    }
}
