package io.ibid.core.query.schema;

/**
 * A stored value that a statement does not see, because it does not fit its declaration.
 *
 * @param path where the value is, such as {@code items[2].text}
 * @param reason continues a sentence that begins with the path
 */
public record Misfit(String path, String reason) {
    @Override
    public String toString() {
        return path + " " + reason;
    }
}
