package io.ibid.server.http;

/** The kind of a statement, as responses name it in {@code queryType}. */
public enum QueryType {
    SELECT("select"),
    MUTATION("mutation"),
    /** The statement failed before its kind was known. */
    UNKNOWN("unknown");

    private final String text;

    QueryType(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
