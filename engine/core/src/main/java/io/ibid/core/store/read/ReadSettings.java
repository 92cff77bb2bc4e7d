package io.ibid.core.store.read;

/**
 * The settings that decide which documents are visible.
 *
 * @param hideHusks {@code hide_husked_documents}: fields that survived a concurrent DELETE do not make a document
 *     visible
 */
public record ReadSettings(boolean hideHusks) {

    /** Husks are shown. */
    public static final ReadSettings SHOWN = new ReadSettings(false);

    /** Husks are hidden, as they are by default. */
    public static final ReadSettings HIDDEN = new ReadSettings(true);
}
